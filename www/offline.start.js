// Registers `offline.js` to cache the page. boot.js loads this after a delay.

async function requestCaching(directory) {
  // The host can disable caching. See `offline.js`.
  const { ok, headers } = await fetch(`${directory}files.json`, { method: "HEAD" });
  if (!ok || headers.get("Cache-Control")?.includes("no-store")) return;
  const { active, waiting, installing } = await navigator.serviceWorker.register(
    `${directory}offline.js`,
  );
  (active ?? waiting ?? installing).postMessage(null);
}

try {
  await requestCaching("./");
  // The newest engine also caches the release's front page, where visitors return.
  const { ENGINE, newestEngine } = await import("./versions.js");
  if ((await newestEngine()) === ENGINE) await requestCaching("../");
} catch {
  // Caching is optional: ignore network and storage errors.
}
