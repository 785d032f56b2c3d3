// Writes, waits for the notice that the storage is lost, reloads, and writes again. Each step is
// reported as a request to the test's server.
(async () => {
  const select = (id, rest = "") => document.querySelectorAll(`[data-testid=${id}]${rest}`);
  const sleep = (ms) => new Promise((done) => setTimeout(done, ms));
  async function find(id, rest) {
    while (select(id, rest).length === 0) await sleep(100);
    return select(id, rest)[0];
  }
  async function write() {
    await find("store", "[data-role=leader]");
    (await find("do-write")).click();
    await find("operation", "[data-state=done]");
  }

  // An automated browser keeps its storage in the killed process. The window's name survives.
  if (name === "reloaded") {
    await write();
    return fetch("/written-after-reload");
  }
  await write();
  // Killing the process may cut off the response.
  fetch("/written").catch(() => {});
  const reload = await find("storage-failed-reload");
  (await find("do-write")).click();
  await sleep(2000);
  await fetch(`/notices/${select("notice").length}`);
  name = "reloaded";
  reload.click();
})();
