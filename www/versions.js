// Opens a recording in the engine version that made it, and shows version banners. In a release,
// each version is in a directory `eN/`. boot.js loads this file on demand.
//
// Released copies of this file stay in use for years. The interface between versions must
// therefore never change. See docs/internals/releases.md.
import { loadTexts } from "./texts.js";

const root = document.documentElement;
export const ENGINE = Number(root.dataset.engine);
const IS_RELEASED = new URL("./", import.meta.url).pathname.endsWith(`/e${ENGINE}/`);
const QUERY = new URLSearchParams(location.search);
const IS_EMBED = QUERY.get("embed") === "1";
// Sizes in bytes of a chunk header, and of the prefix read to find the engine version.
const [HEADER_BYTES, PREFIX_BYTES] = [26, 48];
// The engine that predates versioned database names.
const UNNUMBERED_ENGINE = 13;
// Name of the database and URL fragment used to pass a dropped file to another engine.
const HANDOVER = "raft-playground-handover";
const CLUSTERS_NOTICE_KEY = `raft-playground-e${ENGINE}-told`;

const STYLE = `
#engine-line { position: fixed; inset: auto 0 0; z-index: var(--z-header); display: flex;
  align-items: center; gap: 12px; padding: 4px 8px 4px 16px; border-top: 1px solid var(--warn-line);
  background: var(--warn-soft); }
#engine-line p { flex: 1; }
#engine-line a { color: inherit; text-decoration: underline; white-space: nowrap; }
#app .submissions { padding-bottom: var(--engine-line); }
#app .root > :is(.app, .mobile) { --rest: calc((100dvh - var(--engine-line)) / var(--ui-zoom)); }
#app .root > :is(.app, .mobile):not(.embed) { height: var(--rest); }
#app .root > .embed { min-height: var(--rest); margin-bottom: var(--engine-line); }`;

const engineUrl = (engine) => new URL(`../e${engine}/`, import.meta.url);
const never = () => new Promise(() => {});
const toPromise = (request) =>
  new Promise((resolve, reject) => {
    request.onsuccess = request.oncomplete = () => resolve(request.result);
    request.onerror = request.onabort = () => reject(request.error);
  });

/** The first bytes of a link's recording. The rest may be truncated or expand to gigabytes. */
async function decodePrefix(fragment) {
  const text = atob(fragment.slice("#run=".length).replaceAll("-", "+").replaceAll("_", "/"));
  const bytes = Uint8Array.from(text, (char) => char.charCodeAt(0));
  if (!text.startsWith("RPln")) return bytes;
  const deflated = new Blob([bytes.subarray(4)]).stream();
  const reader = deflated.pipeThrough(new DecompressionStream("deflate-raw")).getReader();
  const { value } = await reader.read();
  reader.cancel().catch(() => {});
  return value;
}

/** The engine that made a recording or the fragment of a link. Throws if it is neither. */
async function readEngineVersion(run) {
  const start = async () => new Uint8Array(await run.slice(0, PREFIX_BYTES).arrayBuffer());
  const bytes = await (run instanceof Blob ? start() : decodePrefix(run));
  let at = HEADER_BYTES;
  const leb128 = () => {
    const byte = at < PREFIX_BYTES ? bytes[at++] : NaN;
    return byte >= 128 ? byte - 128 + 128 * leb128() : byte;
  };
  const [records, variant, engine] = [leb128(), leb128(), leb128()];
  const isRecording = String.fromCharCode(...bytes.subarray(0, 4)) === "RPrc";
  if (isRecording && records > 0 && variant === 0 && engine > 0) return engine;
  throw new Error("not a recording");
}

/** Returns the text key that explains why an engine is unavailable, or null if it is available. */
async function unavailableReason(engine) {
  if (!IS_RELEASED) return "missing";
  try {
    const response = await fetch(engineUrl(engine));
    if (response.status >= 429) throw new Error(`the host returned ${response.status}`);
    // Some hosts respond to every URL with their front page.
    return (await response.text()).includes(`data-engine="${engine}"`) ? null : "missing";
  } catch {
    const copy = await (async () => caches.match(engineUrl(engine)))().catch(() => null);
    return copy ? null : "unreachable";
  }
}

/** Calls `use` with the object store that holds files being handed to another engine. */
async function withHandover(use) {
  const opening = indexedDB.open(HANDOVER);
  opening.onupgradeneeded = () => opening.result.createObjectStore("files");
  const database = await toPromise(opening);
  const transaction = database.transaction("files", "readwrite");
  const request = use(transaction.objectStore("files"));
  await toPromise(transaction).finally(() => database.close());
  return request.result;
}

/** Opens a local file in another engine. */
async function openFileInEngine(file, engine) {
  const url = engineUrl(engine);
  for (const name of ["hooks", "lang", "theme"]) {
    if (QUERY.has(name)) url.searchParams.set(name, QUERY.get(name));
  }
  url.hash = HANDOVER;
  const bytes = await file.arrayBuffer();
  await withHandover((files) => files.put(bytes, engine));
  location.assign(url);
}

/** Opens the file that another engine handed over, by simulating a drop once the page is ready. */
async function receiveHandover() {
  history.replaceState(null, "", location.pathname + location.search);
  const bytes = await withHandover((files) => {
    const request = files.get(ENGINE);
    files.delete(ENGINE);
    return request;
  });
  if (!bytes) return;
  while (root.dataset.phase !== "open") await new Promise(requestAnimationFrame);
  const dataTransfer = new DataTransfer();
  dataTransfer.items.add(new File([bytes], "run.raftrec"));
  dispatchEvent(new DragEvent("drop", { dataTransfer, cancelable: true }));
}

/**
 * Opens a run in the engine that made it. `run` is the fragment of a link, a fetched recording, or
 * a local file. The promise resolves only if this page should open the run itself.
 */
export async function forwardRun(run) {
  // Let the engine report the error for a corrupt run.
  const engine = await readEngineVersion(run).catch(() => null);
  const isUserFile = run instanceof File;
  if (!engine || (isUserFile && IS_EMBED)) return;
  if (engine === ENGINE) return void showRunNotice();
  const text = await unavailableReason(engine);
  if (text) {
    showBanner(text, engine);
    // For a URL, let this engine report the mismatch. For a local file, leave the page as it is.
    return isUserFile ? never() : undefined;
  }
  if (isUserFile) await openFileInEngine(run, engine).catch(() => showBanner("drop-there", engine));
  else location.replace(engineUrl(engine) + location.search + location.hash);
  return never();
}

let newest = null;
/** The newest engine of the release; undefined outside of one, and without a network. */
export async function newestEngine() {
  if (!IS_RELEASED) return undefined;
  newest ??= fetch(new URL("../versions.json", import.meta.url)).then((res) => res.json());
  return (await newest.catch(() => null))?.newest;
}

/** Maps each engine, newest first, to its saved cluster names. Does not open any database. */
export async function savedClusters() {
  const found = [];
  for (const { name } of await indexedDB.databases()) {
    const [, engine = UNNUMBERED_ENGINE, cluster] = /^rp(?:-e(\d+))?\/([\w-]+)$/.exec(name) ?? [];
    if (cluster) found.push([Number(engine), cluster]);
  }
  found.sort(([a], [b]) => b - a);
  const clustersOf = (engine) =>
    found.filter(([version]) => version === engine).map(([, name]) => name);
  return new Map(found.map(([engine]) => [engine, clustersOf(engine).sort()]));
}

async function showRunNotice() {
  const newest = await newestEngine();
  const site = new URL("../", import.meta.url).href;
  const from = /^e(\d+)\//.exec(document.referrer.replace(site, ""))?.[1];
  if (newest > ENGINE) showBanner("made", newest);
  else if (newest && from < ENGINE) showBanner("made-by-newest");
}

/** Shows a banner if there is a newer engine, or if an older one has saved clusters. */
export async function showVersionNotice() {
  if (!IS_RELEASED || IS_EMBED) return;
  // Prefetch, because one of the texts is shown when the network is down.
  loadTexts(root.lang);
  if (location.hash === `#${HANDOVER}`) receiveHandover().catch(console.warn);
  const newest = await newestEngine();
  if (newest > ENGINE) return removeBanner || showBanner("older", newest);
  try {
    const older = [...(await savedClusters()).keys()].find((engine) => engine < ENGINE);
    if (!older || removeBanner || localStorage.getItem(CLUSTERS_NOTICE_KEY)) return;
    showBanner("clusters", older, () => localStorage.setItem(CLUSTERS_NOTICE_KEY, "yes"));
  } catch {
    // Skip the banner if storage is denied.
  }
}

// Callback that removes the banner, or null.
let removeBanner = null;

/** Shows the banner at the bottom of the page, and shrinks the page to make room. */
async function showBanner(text, engine, onClose) {
  removeBanner?.();
  const box = Object.assign(document.createElement("aside"), { id: "engine-line" });
  Object.assign(box.dataset, { testid: "engine-line", text });
  box.innerHTML = `<style>${STYLE}</style><p role="status"><span></span> <a></a></p>
    <button type="button" class="btn sm"></button>`;
  const [label, link, close] = box.querySelectorAll("span, a, button");
  link.hidden = !IS_RELEASED;
  link.href = new URL("../versions.html", import.meta.url);
  if (IS_EMBED) link.target = "_blank";
  const translate = async () => {
    const t = await loadTexts(root.lang);
    label.textContent = t(`version-${text}`, { engine, current: ENGINE });
    link.textContent = box.ariaLabel = t("version-all");
    close.textContent = t("version-close");
  };
  const fit = () => {
    root.style.setProperty("--engine-line", `${box.offsetHeight}px`);
    dispatchEvent(new Event("resize"));
  };
  const [language, size] = [new MutationObserver(translate), new ResizeObserver(fit)];
  const remove = () => {
    language.disconnect();
    size.disconnect();
    box.remove();
    fit();
  };
  close.onclick = () => {
    remove();
    onClose?.();
  };
  removeBanner = remove;
  await translate();
  if (removeBanner !== remove) return;
  document.body.append(box);
  language.observe(root, { attributeFilter: ["lang"] });
  size.observe(box);
}
