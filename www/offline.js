// Service worker that serves the page offline from a cached copy of one build. It is registered by
// offline.start.js.
//
// files.json lists the files of the deployed build with their hashes. All open windows load from
// the same build: from its cache, or from the host until the cache is complete. Caching is disabled
// if the host sends `Cache-Control: no-store` with that list, so that a development server always
// serves the latest page.
const PAGE = registration.scope;
// One cache per build. The cache named by the bare prefix stores the ID of the active build.
const CACHE_PREFIX = `raft-playground ${PAGE} `;
// Network timeout in milliseconds, after which the page loads from the cache.
const NETWORK_TIMEOUT_MS = 3000;

const baseUrl = ({ url }) => url.split(/[?#]/)[0];
const isPage = (url) => [PAGE, `${PAGE}index.html`].includes(url);
const findCached = (url, build) => caches.match(url, { cacheName: CACHE_PREFIX + build });
const activeBuild = async () => (await (await findCached(PAGE, ""))?.text()) ?? null;
const activateBuild = async (build) =>
  (await caches.open(CACHE_PREFIX)).put(PAGE, new Response(build));

/** Fetches a file from the host, preventing the browser from reusing it for another build. */
async function fetchFresh(request, integrity) {
  const { body, status, headers } = await fetch(request, { cache: "no-cache", integrity });
  const fresh = new Headers(headers);
  fresh.set("Cache-Control", "no-cache");
  return new Response(body, { status, headers: fresh });
}

/** The cached builds, including incomplete ones, oldest first. */
async function cachedBuilds() {
  const names = await caches.keys();
  const ours = names.filter((name) => name.startsWith(CACHE_PREFIX) && name !== CACHE_PREFIX);
  return ours.map((name) => name.slice(CACHE_PREFIX.length));
}

/** The deployed build, or null if the host disables caching. Throws if the host is unavailable. */
async function fetchManifest() {
  const signal = AbortSignal.timeout(NETWORK_TIMEOUT_MS);
  const response = await fetch("./files.json", { cache: "no-cache", signal });
  // Treat rate limiting and server errors as an outage.
  if (response.status >= 429) throw new Error(`the host returned ${response.status}`);
  if (!response.ok || response.headers.get("Cache-Control")?.includes("no-store")) return null;
  // Another site at this URL may have an unrelated files.json, or respond with its index page.
  const list = await response.json().catch(() => null);
  return list?.build && list.files ? list : null;
}

/** Deletes all cached builds except one. */
async function deleteCaches(except) {
  const old = (await cachedBuilds()).filter((build) => build !== except);
  await Promise.all(old.map((build) => caches.delete(CACHE_PREFIX + build)));
}

/** Stops serving this scope, so that requests go to the host. */
async function unregister() {
  await deleteCaches();
  await caches.delete(CACHE_PREFIX);
  await registration.unregister();
}

/** Caches the deployed build, unless it is already cached. */
async function cacheLatestBuild() {
  const list = await fetchManifest();
  if (!list) return unregister();
  if (!(await findCached(PAGE, list.build))) {
    const cache = await caches.open(CACHE_PREFIX + list.build);
    // The integrity hash makes the browser reject error pages and files from another build.
    const add = async ([name, hash]) => cache.put(name, await fetchFresh(name, hash));
    await Promise.all(Object.entries(list.files).map(add));
    // The page is cached last and marks the copy as complete.
    await add(["./", list.page]);
  }
  if ([null, list.build].includes(await activeBuild())) await deleteCaches(list.build);
}

/** Chooses the build for a newly opened window. */
async function chooseBuild(isReload) {
  const current = await activeBuild();
  let next = null;
  try {
    const list = await fetchManifest();
    if (!list) return unregister();
    next = list.build;
  } catch {
    for (const build of await cachedBuilds()) if (await findCached(PAGE, build)) next = build;
  }
  // Keep the cached build while other windows use it. A reloading window is also in this list.
  const windows = (await clients.matchAll()).filter((client) => isPage(baseUrl(client)));
  const isAlone = windows.length <= Number(isReload);
  if (next && next !== current && (isAlone || !(await findCached(PAGE, current)))) {
    await activateBuild(next);
  }
}

const respond = async (url, request) =>
  (await findCached(url, await activeBuild())) ?? fetchFresh(request);

// The pending build choice, shared by windows that open together.
let choosing = null;
async function handleNavigation(request) {
  // Only reloads use `no-cache`.
  const choice = (choosing ??= chooseBuild(request.cache === "no-cache"));
  // If choosing fails, for example without storage, the host serves all files.
  await choice.catch(console.warn);
  choosing = null;
  return respond(PAGE, request);
}

addEventListener("install", () => skipWaiting());
addEventListener("message", (event) => event.waitUntil(cacheLatestBuild()));
addEventListener("fetch", (event) => {
  const { request } = event;
  const url = baseUrl(request);
  if (request.method !== "GET" || !url.startsWith(PAGE)) return;
  if (isPage(url) && request.mode === "navigate") event.respondWith(handleNavigation(request));
  if (request.mode === "navigate") return;
  // Firefox removes a service worker that answers several requests with a network error.
  const failed = () => new Response(null, { status: 504 });
  event.respondWith(respond(url, request).catch(failed));
});
