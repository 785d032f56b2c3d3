// Loads the page. Failures before this module runs are reported by early.js.
import init from "./lab-app.js";
import { loadAsset } from "./downloads.js";
import "./spawn.js";

const root = document.documentElement;

self.loadAsset = loadAsset;
self.siteUrl = new URL("./", location.href).href;
self.workerRoles = { "lab-worker": ["search", "runner"] };

// Pasting the kit's link into an open page changes only the fragment, which is read at startup.
addEventListener("hashchange", () => location.reload());

addEventListener("downloadproblem", () => {
  document.getElementById("download-problem").hidden = !self.downloadProblem;
});

if (!root.dataset.failed) {
  try {
    await init({ module_or_path: await loadAsset("lab-app_bg.wasm") });
    await Promise.all([loadAsset("lab-worker.js"), loadAsset("lab-worker_bg.wasm")]);
  } catch (error) {
    root.dataset.failed ??= "no-wasm";
    throw error;
  }
}
