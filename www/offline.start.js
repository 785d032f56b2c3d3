// Asks `offline.js` for a copy of the page. boot.js loads this when the visitor has stayed for a
// while.

async function copy(folder) {
  // `offline.js` says which hosts want no copies.
  const { ok, headers } = await fetch(`${folder}files.json`, { method: "HEAD" });
  if (!ok || headers.get("Cache-Control")?.includes("no-store")) return;
  const { active, waiting, installing } = await navigator.serviceWorker.register(
    `${folder}offline.js`,
  );
  (active ?? waiting ?? installing).postMessage(null);
}

try {
  await copy("./");
  // Visitors come back by the front page of a release, which leads to the newest engine.
  const { ENGINE, newestEngine } = await import("./versions.js");
  if ((await newestEngine()) === ENGINE) await copy("../");
} catch {
  // Without a network there is no newer build. Some browsers refuse storage.
}
