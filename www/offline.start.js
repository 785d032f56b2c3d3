// Registers `offline.js` to cache the page. boot.js loads this after a delay.

async function requestCaching() {
  // The host can disable caching. See `offline.js`.
  const { ok, headers } = await fetch("./files.json", { method: "HEAD" });
  if (!ok || headers.get("Cache-Control")?.includes("no-store")) return;
  const { active, waiting, installing } = await navigator.serviceWorker.register("./offline.js");
  (active ?? waiting ?? installing).postMessage(null);
}

try {
  await requestCaching();
} catch {
  // Caching is optional: ignore network and storage errors.
}
