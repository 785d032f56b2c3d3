// Loads the app. Failures before this module runs are reported by early.js and by index.html.
import init from "./app.js";

// Delay in milliseconds before the page is cached for offline use. Brief visits skip the download.
const CACHE_DELAY_MS = 35_000;

// Without CORS, an embed cannot fetch files from its host page's origin, so it asks the host page.
self.fetchFile = (url) =>
  fetch(url).catch(async (error) => {
    if (parent === self || url.startsWith(`${origin}/`)) throw error;
    return (await import("./embed.frame.js")).fetchThroughPage(url, error);
  });

const root = document.documentElement;

// If the page is already open, pasting a share link or the link from `raftkit.go -watch` may change
// only the fragment, which the page reads at startup.
addEventListener("hashchange", () => {
  if (!/^#(kit|run)=/.test(location.hash)) return;
  root.dataset.leaving = "";
  location.reload();
});

if (!root.dataset.failed) {
  // In an embed, early.js provides this promise.
  await self.whenInView;
  try {
    await init({ module_or_path: new URL("./app_bg.wasm", import.meta.url) });
  } catch (error) {
    // After a panic, the failure reason is already set. Any other error means that the WebAssembly
    // module failed to start.
    root.dataset.failed ??= "no-module";
    document.getElementById("failed-detail").textContent = String(error);
    throw error;
  }
  const query = new URLSearchParams(location.search);
  if (query.get("embed") === "1") import("./embed.frame.js");
  // Only the end-to-end test server provides this module.
  if (query.get("hooks") === "1") {
    const hooks = await import("./hooks.js").catch(() => null);
    await hooks?.default({ module_or_path: new URL("./hooks_bg.wasm", import.meta.url) });
  }
}
// Skip offline caching in frames, because the host page cannot be cached.
if (parent === self) {
  setTimeout(() => import("./offline.start.js").catch(() => {}), CACHE_DELAY_MS);
}
