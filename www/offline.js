// Service worker that serves the page offline from a cached copy of one build. It is registered by
// offline.start.js. In a release, each engine and the front page have their own.
//
// files.json lists the files of the deployed build with their hashes. All open windows load from
// the same build: from its cache, or from the host until the cache is complete. Caching is disabled
// if the host sends `Cache-Control: no-store` with that list, so that a development server always
// serves the latest page.
const PAGE = registration.scope;
// One cache per build. The cache named by the bare prefix stores the ID of the active build.
const OURS = `raft-playground ${PAGE} `;
// Network timeout in milliseconds, after which the page loads from the cache.
const PATIENCE = 3000;

const address = ({ url }) => url.split(/[?#]/)[0];
const isPage = (url) => [PAGE, `${PAGE}index.html`].includes(url);
const find = (url, build) => caches.match(url, { cacheName: OURS + build });
const shown = async () => (await (await find(PAGE, ""))?.text()) ?? null;
const show = async (build) => (await caches.open(OURS)).put(PAGE, new Response(build));

/** Fetches a file from the host, preventing the browser from reusing it for another build. */
async function load(request, integrity) {
  const { body, status, headers } = await fetch(request, { cache: "no-cache", integrity });
  const fresh = new Headers(headers);
  fresh.set("Cache-Control", "no-cache");
  return new Response(body, { status, headers: fresh });
}

/** The cached builds, including incomplete ones, oldest first. */
async function copies() {
  const ours = (await caches.keys()).filter((name) => name.startsWith(OURS) && name !== OURS);
  return ours.map((name) => name.slice(OURS.length));
}

/** The deployed build, or null if the host disables caching. Throws if the host is unavailable. */
async function latest() {
  const signal = AbortSignal.timeout(PATIENCE);
  const answer = await fetch("./files.json", { cache: "no-cache", signal });
  // Rate limiting or a server error.
  if (answer.status >= 429) throw new Error(`the host answered ${answer.status}`);
  if (!answer.ok || answer.headers.get("Cache-Control")?.includes("no-store")) return null;
  // Another site at this URL may have an unrelated files.json, or respond with its index page.
  const list = await answer.json().catch(() => null);
  return list?.build && list.files ? list : null;
}

/** Deletes all cached builds except one. */
async function forget(except) {
  const old = (await copies()).filter((build) => build !== except);
  await Promise.all(old.map((build) => caches.delete(OURS + build)));
}

/** Stops serving this scope, so that requests go to the host. */
async function leave() {
  await forget();
  await caches.delete(OURS);
  await registration.unregister();
}

/** Caches the deployed build, unless it is already cached. */
async function copy() {
  const list = await latest();
  if (!list) return leave();
  if (!(await find(PAGE, list.build))) {
    const cache = await caches.open(OURS + list.build);
    // The integrity hash makes the browser reject error pages and files from another build.
    const add = async ([name, hash]) => cache.put(name, await load(name, hash));
    await Promise.all(Object.entries(list.files).map(add));
    // The page is cached last and marks the copy as complete.
    await add(["./", list.page]);
  }
  if ([null, list.build].includes(await shown())) await forget(list.build);
}

/** Chooses the build for a newly opened window. */
async function choose(isReload) {
  const now = await shown();
  let next = null;
  try {
    const list = await latest();
    if (!list) return leave();
    next = list.build;
  } catch {
    for (const build of await copies()) if (await find(PAGE, build)) next = build;
  }
  // Other windows still load files from their build. A reloading window is also in this list.
  const windows = (await clients.matchAll()).filter((client) => isPage(address(client)));
  const isAlone = windows.length <= Number(isReload);
  if (next && next !== now && (isAlone || !(await find(PAGE, now)))) await show(next);
}

const answer = async (url, request) => (await find(url, await shown())) ?? load(request);

// Windows that open at the same time, such as embeds, get the same build.
let choosing = null;
async function open(request) {
  // Only a reload uses this cache mode.
  const choice = (choosing ??= choose(request.cache === "no-cache"));
  // If this fails, for example without storage, everything is still served from the host.
  await choice.catch(console.warn);
  choosing = null;
  return answer(PAGE, request);
}

addEventListener("install", () => skipWaiting());
addEventListener("message", (event) => event.waitUntil(copy()));
addEventListener("fetch", (event) => {
  const { request } = event;
  const url = address(request);
  if (request.method !== "GET" || !url.startsWith(PAGE)) return;
  // An engine's directory below the front page of a release.
  if (/^e\d+\//.test(url.slice(PAGE.length))) return;
  if (isPage(url) && request.mode === "navigate") event.respondWith(open(request));
  if (request.mode === "navigate") return;
  // Firefox removes a service worker that answers several requests with a network error.
  const failed = () => new Response(null, { status: 504 });
  event.respondWith(answer(url, request).catch(failed));
});
