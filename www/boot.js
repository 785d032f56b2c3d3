// Loads the app. If something fails earlier, early.js and the page itself report it.
import init from "./app.js";

// The copy for visits without a network is made when the visitor has stayed for a while, in
// milliseconds. Who only has a look does not download what the page does not show.
const COPY_AFTER = 35_000;

// An embed may not read the files of its course page, unless their server allows it. The page may.
self.fetchFile = (address) =>
  fetch(address).catch(async (error) => {
    if (parent === self || address.startsWith(`${origin}/`)) throw error;
    return (await import("./embed.frame.js")).fetchThroughPage(address, error);
  });

const root = document.documentElement;
const versions = () => import("./versions.js").catch(console.warn);
// The app calls this, too.
self.forwardRun = async (run) => (await versions())?.forwardRun(run);
if (!root.dataset.failed) {
  if (location.hash.startsWith("#run=")) await forwardRun(location.hash);
  try {
    await init({ module_or_path: new URL("./app_bg.wasm", import.meta.url) });
  } catch (error) {
    // A panic has set the reason already. After any other error the module did not start.
    root.dataset.failed ??= "no-module";
    document.getElementById("failed-detail").textContent = String(error);
    throw error;
  }
  if (location.pathname.includes(`/e${root.dataset.engine}/`)) versions().then((it) => it?.tell());
  const query = new URLSearchParams(location.search);
  if (query.get("embed") === "1") import("./embed.frame.js");
  // Only the server of the end-to-end tests has this module.
  if (query.get("hooks") === "1") {
    const hooks = await import("./hooks.js");
    await hooks.default({ module_or_path: new URL("./hooks_bg.wasm", import.meta.url) });
  }
}
// A frame needs the page around it, and this one cannot be copied.
if (parent === self) setTimeout(() => import("./offline.start.js").catch(() => {}), COPY_AFTER);
