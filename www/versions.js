// Takes a run to the engine that made it, and shows a line that says so. In a release each engine
// has a folder `eN/` beside this one. boot.js loads this file there, and for each run.
//
// Released copies of this file stay in use for years. So what one version reads of another never
// changes; docs/internals/releases.md lists it.
import { loadTexts } from "./texts.js";

const root = document.documentElement;
export const ENGINE = Number(root.dataset.engine);
const IS_RELEASED = new URL("./", import.meta.url).pathname.endsWith(`/e${ENGINE}/`);
const QUERY = new URLSearchParams(location.search);
const IS_EMBED = QUERY.get("embed") === "1";
// The header of a chunk, and more than enough for the three numbers after it, in bytes.
const [HEADER, START] = [26, 48];
// The engine whose databases have no version in their names.
const UNNUMBERED_ENGINE = 13;
// The name of the database that takes a dropped file to another engine, and of its fragment.
const HANDOVER = "raft-playground-handover";
const TOLD_OF_CLUSTERS = `raft-playground-e${ENGINE}-told`;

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

const folderOf = (engine) => new URL(`../e${engine}/`, import.meta.url);
const never = () => new Promise(() => {});
const requested = (request) =>
  new Promise((resolve, reject) => {
    request.onsuccess = request.oncomplete = () => resolve(request.result);
    request.onerror = request.onabort = () => reject(request.error);
  });

/** The first bytes of the recording in a link. The rest may be cut off, or unpack to gigabytes. */
async function unpack(fragment) {
  const text = atob(fragment.slice("#run=".length).replaceAll("-", "+").replaceAll("_", "/"));
  const bytes = Uint8Array.from(text, (letter) => letter.charCodeAt(0));
  if (!text.startsWith("RPln")) return bytes;
  const packed = new Blob([bytes.subarray(4)]).stream();
  const reader = packed.pipeThrough(new DecompressionStream("deflate-raw")).getReader();
  const { value } = await reader.read();
  reader.cancel().catch(() => {});
  return value;
}

/** The engine that made a recording or the fragment of a link. Throws if it is neither. */
async function engineOf(run) {
  const start = async () => new Uint8Array(await run.slice(0, START).arrayBuffer());
  const bytes = await (run instanceof Blob ? start() : unpack(run));
  let at = HEADER;
  const leb128 = () => {
    const byte = at < START ? bytes[at++] : NaN;
    return byte >= 128 ? byte - 128 + 128 * leb128() : byte;
  };
  const [records, variant, engine] = [leb128(), leb128(), leb128()];
  const isRecording = String.fromCharCode(...bytes.subarray(0, 4)) === "RPrc";
  if (isRecording && records > 0 && variant === 0 && engine > 0) return engine;
  throw new Error("no recording");
}

/** Why the page of an engine cannot open, as the name of a text; null if it can. */
async function obstacle(engine) {
  if (!IS_RELEASED) return "missing";
  try {
    const answer = await fetch(folderOf(engine));
    if (answer.status >= 429) throw new Error(`the host answered ${answer.status}`);
    // Some hosts answer every address with their front page.
    return (await answer.text()).includes(`data-engine="${engine}"`) ? null : "missing";
  } catch {
    const copy = await (async () => caches.match(folderOf(engine)))().catch(() => null);
    return copy ? null : "unreachable";
  }
}

/** Uses the table in which a dropped file waits for its engine. */
async function withHandover(use) {
  const opening = indexedDB.open(HANDOVER);
  opening.onupgradeneeded = () => opening.result.createObjectStore("files");
  const database = await requested(opening);
  const transaction = database.transaction("files", "readwrite");
  const request = use(transaction.objectStore("files"));
  await requested(transaction).finally(() => database.close());
  return request.result;
}

/** Opens a file of the user in another engine. */
async function handOver(file, engine) {
  const url = folderOf(engine);
  for (const name of ["hooks", "lang", "theme"]) {
    if (QUERY.has(name)) url.searchParams.set(name, QUERY.get(name));
  }
  url.hash = HANDOVER;
  const bytes = await file.arrayBuffer();
  await withHandover((files) => files.put(bytes, engine));
  location.assign(url);
}

/** Drops the file that another engine left for this one, as soon as the page takes files. */
async function takeOver() {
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
 * a file of the user. The promise is fulfilled only if this page should try the run itself.
 */
export async function forwardRun(run) {
  // The engine says what is wrong with a damaged run.
  const engine = await engineOf(run).catch(() => null);
  const isUsers = run instanceof File;
  if (!engine || (isUsers && IS_EMBED)) return;
  if (engine === ENGINE) return void tellOfRun();
  const text = await obstacle(engine);
  if (text) {
    show(text, engine);
    // An address waits for the engine's refusal. A file changes nothing.
    return isUsers ? never() : undefined;
  }
  if (isUsers) await handOver(run, engine).catch(() => show("drop-there", engine));
  else location.replace(folderOf(engine) + location.search + location.hash);
  return never();
}

let newest = null;
/** The newest engine of the release; undefined outside of one, and without a network. */
export async function newestEngine() {
  if (!IS_RELEASED) return undefined;
  newest ??= fetch(new URL("../versions.json", import.meta.url)).then((answer) => answer.json());
  return (await newest.catch(() => null))?.newest;
}

/** The names of the clusters in this browser by their engine, newest first. It opens none. */
export async function savedClusters() {
  const found = [];
  for (const { name } of await indexedDB.databases()) {
    const [, engine = UNNUMBERED_ENGINE, cluster] = /^rp(?:-e(\d+))?\/([\w-]+)$/.exec(name) ?? [];
    if (cluster) found.push([Number(engine), cluster]);
  }
  found.sort(([one], [other]) => other - one);
  const of = (engine) => found.filter(([its]) => its === engine).map(([, name]) => name);
  return new Map(found.map(([engine]) => [engine, of(engine).sort()]));
}

async function tellOfRun() {
  const newest = await newestEngine();
  const site = new URL("../", import.meta.url).href;
  const from = /^e(\d+)\//.exec(document.referrer.replace(site, ""))?.[1];
  if (newest > ENGINE) show("made", newest);
  else if (newest && from < ENGINE) show("made-by-newest");
}

/** Says that there is a newer engine, or that an older one has clusters. */
export async function tell() {
  if (!IS_RELEASED || IS_EMBED) return;
  // Prefetch, because one of the texts is shown when the network is down.
  loadTexts(root.lang);
  if (location.hash === `#${HANDOVER}`) takeOver().catch(console.warn);
  const newest = await newestEngine();
  if (newest > ENGINE) return removeLine || show("older", newest);
  try {
    const older = [...(await savedClusters()).keys()].find((engine) => engine < ENGINE);
    if (!older || removeLine || localStorage.getItem(TOLD_OF_CLUSTERS)) return;
    show("clusters", older, () => localStorage.setItem(TOLD_OF_CLUSTERS, "yes"));
  } catch {
    // Without storage there are no clusters.
  }
}

// Removes the banner. `null` until one was shown.
let removeLine = null;

/** Shows the line below the page, which makes room for it. */
async function show(text, engine, onClose) {
  removeLine?.();
  const box = Object.assign(document.createElement("aside"), { id: "engine-line" });
  Object.assign(box.dataset, { testid: "engine-line", text });
  box.innerHTML = `<style>${STYLE}</style><p role="status"><span></span> <a></a></p>
    <button type="button" class="btn sm"></button>`;
  const [words, link, close] = box.querySelectorAll("span, a, button");
  link.hidden = !IS_RELEASED;
  link.href = new URL("../versions.html", import.meta.url);
  if (IS_EMBED) link.target = "_blank";
  const translate = async () => {
    const t = await loadTexts(root.lang);
    words.textContent = t(`version-${text}`, { engine, current: ENGINE });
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
  removeLine = remove;
  await translate();
  if (removeLine !== remove) return;
  document.body.append(box);
  language.observe(root, { attributeFilter: ["lang"] });
  size.observe(box);
}
