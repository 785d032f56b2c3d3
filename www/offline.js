// Opens the page without a network, from a copy of all files of one build. offline.start.js starts
// it. In a release each engine has its own, and so has the front page.
//
// files.json lists the files of the build on the host, with their hashes. All open windows get
// their files from the same build: from its copy, or from the host until the copy is complete.
// A host that sends `Cache-Control: no-store` with that list gets no copies. So a page that
// somebody works on is always the newest one.
const PAGE = registration.scope;
// One cache for each copy. The cache without a build has the name of the build that is shown.
const OURS = `raft-playground ${PAGE} `;
// If the host does not answer for so long, in milliseconds, the page opens from the copy.
const PATIENCE = 3000;

const address = ({ url }) => url.split(/[?#]/)[0];
const isPage = (url) => [PAGE, `${PAGE}index.html`].includes(url);
const find = (url, build) => caches.match(url, { cacheName: OURS + build });
const shown = async () => (await (await find(PAGE, ""))?.text()) ?? null;
const show = async (build) => (await caches.open(OURS)).put(PAGE, new Response(build));

/** Loads a file from the host. The browser must not use it again for another build. */
async function load(request, integrity) {
  const { body, status, headers } = await fetch(request, { cache: "no-cache", integrity });
  const fresh = new Headers(headers);
  fresh.set("Cache-Control", "no-cache");
  return new Response(body, { status, headers: fresh });
}

/** The builds with a copy, also an incomplete one, the newest last. */
async function copies() {
  const ours = (await caches.keys()).filter((name) => name.startsWith(OURS) && name !== OURS);
  return ours.map((name) => name.slice(OURS.length));
}

/** The build on the host, or null if the host wants no copies. Throws if it does not answer. */
async function latest() {
  const signal = AbortSignal.timeout(PATIENCE);
  const answer = await fetch("./files.json", { cache: "no-cache", signal });
  // Too many requests, or an error of the host.
  if (answer.status >= 429) throw new Error(`the host answered ${answer.status}`);
  if (!answer.ok || answer.headers.get("Cache-Control")?.includes("no-store")) return null;
  // Another page at this address may have a file with this name, or answers with itself.
  const list = await answer.json().catch(() => null);
  return list?.build && list.files ? list : null;
}

/** Removes the copies of all builds but one. */
async function forget(except) {
  const old = (await copies()).filter((build) => build !== except);
  await Promise.all(old.map((build) => caches.delete(OURS + build)));
}

/** Leaves this address to the host. */
async function leave() {
  await forget();
  await caches.delete(OURS);
  await registration.unregister();
}

/** Copies the build on the host, unless there is a copy. */
async function copy() {
  const list = await latest();
  if (!list) return leave();
  if (!(await find(PAGE, list.build))) {
    const cache = await caches.open(OURS + list.build);
    // With the hash, a browser refuses errors and files of another build.
    const add = async ([name, hash]) => cache.put(name, await load(name, hash));
    await Promise.all(Object.entries(list.files).map(add));
    // A copy with the page is complete.
    await add(["./", list.page]);
  }
  if ([null, list.build].includes(await shown())) await forget(list.build);
}

/** Chooses the build for a window that opens. */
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
  // Other windows still load files of their build. A window that is loaded again counts, too.
  const windows = (await clients.matchAll()).filter((client) => isPage(address(client)));
  const isAlone = windows.length <= Number(isReload);
  if (next && next !== now && (isAlone || !(await find(PAGE, now)))) await show(next);
}

const answer = async (url, request) => (await find(url, await shown())) ?? load(request);

// Several windows that open at once, such as embeds, get the same build.
let choosing = null;
async function open(request) {
  // Only a window that is loaded again makes such a request.
  const choice = (choosing ??= choose(request.cache === "no-cache"));
  // Without storage, for example, everything still comes from the host.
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
  // The folder of an engine, below the front page of a release.
  if (/^e\d+\//.test(url.slice(PAGE.length))) return;
  if (isPage(url) && request.mode === "navigate") event.respondWith(open(request));
  if (request.mode === "navigate") return;
  // Firefox removes a service worker that answers several requests with a network error.
  const failed = () => new Response(null, { status: 504 });
  event.respondWith(answer(url, request).catch(failed));
});
