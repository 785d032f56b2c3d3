// Service worker that keeps a copy of the deployed build, for offline use and for the tabs that
// still run it after the next deploy. It is registered by boot.js.
//
// files.json lists the files of the deployed build with their hashes. Caching is disabled if the
// host sends `Cache-Control: no-store` with that list, as a development server does.
const PAGE = registration.scope;
// One cache per build.
const CACHE_PREFIX = `raft-playground ${PAGE} `;
// Network timeout in milliseconds, after which the page loads from the cache.
const NETWORK_TIMEOUT_MS = 3000;

const baseUrl = ({ url }) => url.split(/[?#]/)[0];
const isPage = (url) => [PAGE, `${PAGE}index.html`].includes(url);
// Treat rate limiting and server errors as an outage.
const isOutage = (response) => response.status >= 429;

/** The caches of all builds, including incomplete ones, newest first. */
async function cacheNames() {
  return (await caches.keys()).filter((name) => name.startsWith(CACHE_PREFIX)).reverse();
}

async function findCached(url) {
  for (const cacheName of await cacheNames()) {
    const response = await caches.match(url, { cacheName });
    if (response) return response;
  }
  return null;
}

async function deleteCaches(except) {
  const old = (await cacheNames()).filter((name) => name !== except);
  await Promise.all(old.map((name) => caches.delete(name)));
}

/** The deployed build. Unregisters and returns null if the host no longer wants it cached. */
async function fetchManifest() {
  const response = await fetch("./files.json", { cache: "no-cache" });
  if (isOutage(response)) throw new Error(`the host returned ${response.status}`);
  // Another site at this URL may have an unrelated files.json, or respond with its index page.
  const list = await response.json().catch(() => null);
  const isCacheable = !response.headers.get("Cache-Control")?.includes("no-store");
  if (isCacheable && list?.build && list.files) return list;
  await deleteCaches();
  await registration.unregister();
  return null;
}

/** Caches the deployed build. `senderAsset` is the URL of an asset of the window that asks. */
async function cacheLatestBuild(senderAsset) {
  const list = await fetchManifest();
  if (!list) return;
  const cache = await caches.open(CACHE_PREFIX + list.build);
  if (!(await cache.match(PAGE))) {
    // The integrity hash makes the browser reject error pages and files from another build.
    const add = async ([name, integrity]) =>
      cache.put(name, await fetch(name, { cache: "no-cache", integrity }));
    await Promise.all(Object.entries(list.files).map(add));
    // The page is cached last and marks the copy as complete. Hosts may add tags to it, so it is
    // recognized by the URL of its script, which contains the hash of its build.
    const page = await fetch("./", { cache: "no-cache" });
    const script = Object.keys(list.files).find((name) => name.endsWith("/boot.js"));
    if (!(await page.clone().text()).includes(script)) return;
    await cache.put("./", page);
  }
  // Other windows may run an older build, and load its assets later.
  const windows = (await clients.matchAll()).filter((client) => isPage(baseUrl(client)));
  if (windows.length <= 1 && (await cache.match(senderAsset))) {
    await deleteCaches(CACHE_PREFIX + list.build);
  }
}

async function respond(url, request) {
  const cached = await findCached(url).catch(() => null);
  if (!cached) return fetch(request);
  // An asset's URL contains the hash of its build, so the copy is never stale.
  if (url.startsWith(`${PAGE}assets/`)) return cached;
  const timeout = new Promise((resolve) => setTimeout(resolve, NETWORK_TIMEOUT_MS));
  const fetching = fetch(request, url === PAGE ? { cache: "no-cache" } : {}).catch(() => null);
  const response = await Promise.race([fetching, timeout]);
  return response && !isOutage(response) ? response : cached;
}

addEventListener("install", () => skipWaiting());
// Also serve the tab of the first visit, which has loaded without this worker.
addEventListener("activate", (event) => event.waitUntil(clients.claim()));
addEventListener("message", (event) => event.waitUntil(cacheLatestBuild(event.data)));
addEventListener("fetch", (event) => {
  const { request } = event;
  const url = baseUrl(request);
  if (request.method !== "GET" || !url.startsWith(PAGE)) return;
  if (request.mode !== "navigate") {
    // Firefox removes a service worker that answers several requests with a network error.
    const failed = () => new Response(null, { status: 504 });
    event.respondWith(respond(url, request).catch(failed));
  } else if (isPage(url)) {
    event.respondWith(respond(PAGE, request));
    event.waitUntil(fetchManifest().catch(() => {}));
  }
});
