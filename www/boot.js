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
if (!root.dataset.failed) {
  try {
    await init({ module_or_path: new URL("./app_bg.wasm", import.meta.url) });
  } catch (error) {
    // A panic has set the reason already. After any other error the module did not start.
    root.dataset.failed ??= "no-module";
    document.getElementById("failed-detail").textContent = String(error);
    throw error;
  }
  const query = new URLSearchParams(location.search);
  if (query.get("embed") === "1") import("./embed.frame.js");
  if (query.get("hooks") === "1") {
    const hooks = await import("./hooks.js");
    await hooks.default({ module_or_path: new URL("./hooks_bg.wasm", import.meta.url) });
  }
}
setTimeout(async () => {
  // A frame needs the page around it, and this one cannot be copied.
  if (parent !== self || !navigator.serviceWorker) return;
  try {
    // `offline.js` says which hosts want no copies.
    const { ok, headers } = await fetch("./files.json", { method: "HEAD" });
    if (!ok || headers.get("Cache-Control")?.includes("no-store")) return;
    await navigator.serviceWorker.register("./offline.js");
    (await navigator.serviceWorker.ready).active.postMessage(null);
  } catch {
    // Without a network there is no newer build. Some browsers refuse storage.
  }
}, COPY_AFTER);
