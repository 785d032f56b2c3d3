// Downloads the files of this build for the page and all its workers, and keeps them in memory.
//
// A download that fails is retried until it succeeds, so callers only wait. Meanwhile,
// `self.downloadProblem` describes it, and the window gets a `downloadproblem` event for each
// change. A `retrydownloads` event retries at once.
import SIZES from "./sizes.js";

// Time without any data after which a download is reported, and after which it starts over.
const STALL_NOTICE_MS = 5_000;
const STALL_TIMEOUT_MS = 30_000;
const FIRST_RETRY_DELAY_MS = 1_000;
const MAX_RETRY_DELAY_MS = 8_000;
// How often a file that is not part of the build is requested again. It may be gone for good.
const MAX_FILE_RETRIES = 4;

const STALLED = new Error("the download stalled");
const problems = new Map();

/** Sets the problem of a file to "stalled", "failed" or "outdated", or clears it. */
function report(file, kind, detail = "") {
  if (kind) problems.set(file, { file, kind, detail });
  else if (!problems.delete(file)) return;
  self.downloadProblem = problems.values().next().value;
  dispatchEvent(new Event("downloadproblem"));
}

/** Calls `run` with options for `fetch`, and with a function to call whenever data arrives. */
async function attempt(file, run, failures) {
  const controller = new AbortController();
  const abort = () => controller.abort(STALLED);
  let timer;
  function watchForStall() {
    clearTimeout(timer);
    timer = setTimeout(() => {
      report(file, "stalled");
      timer = setTimeout(abort, STALL_TIMEOUT_MS - STALL_NOTICE_MS);
    }, STALL_NOTICE_MS);
  }
  function onData() {
    if (problems.get(file)?.kind === "stalled") report(file, null);
    watchForStall();
  }
  const abortIfStalled = () => problems.get(file)?.kind === "stalled" && abort();
  addEventListener("retrydownloads", abortIfStalled);
  watchForStall();
  try {
    // The browser may have cached the bad response.
    const options = { signal: controller.signal, cache: failures > 0 ? "reload" : "default" };
    return await run({ options, onData, failures });
  } finally {
    clearTimeout(timer);
    removeEventListener("retrydownloads", abortIfStalled);
  }
}

async function waitForRetry(failures) {
  const listeners = new AbortController();
  await new Promise((resolve) => {
    setTimeout(resolve, Math.min(FIRST_RETRY_DELAY_MS * 2 ** failures, MAX_RETRY_DELAY_MS));
    addEventListener("online", resolve, { signal: listeners.signal });
    addEventListener("retrydownloads", resolve, { signal: listeners.signal });
  });
  listeners.abort();
}

/** Repeats `run`, which downloads `file`, until it resolves. See `attempt` for its argument. */
export async function withRetries(file, run) {
  for (let failures = 0; ; failures += 1) {
    try {
      const result = await attempt(file, run, failures);
      report(file, null);
      return result;
    } catch (error) {
      if (error === STALLED) continue;
      const isOutdated = isAsset(file) && (await self.isOutdated?.());
      report(file, isOutdated ? "outdated" : "failed", error.message);
      await waitForRetry(failures);
    }
  }
}

/** Reads a body until it ends or exceeds `limit` bytes. Passes the size so far to `onData`. */
async function readBody(response, limit, onData) {
  const reader = response.body.getReader();
  const chunks = [];
  let size = 0;
  while (size <= limit) {
    const { done, value } = await reader.read();
    if (done) return { chunks, size };
    chunks.push(value);
    size += value.length;
    onData(size);
  }
  await reader.cancel();
  return { chunks, size };
}

/**
 * Fetches a file that is not part of the build, and stops once it has more than `limit` bytes.
 * Retries during what looks like an outage.
 */
export async function fetchBounded(url, limit) {
  const result = await withRetries(url, async ({ options, onData, failures }) => {
    let response;
    try {
      response = await fetch(url, options);
      if (response.status >= 429) throw new Error(`HTTP ${response.status}`);
      if (!response.ok) return response;
      return new Response(new Blob((await readBody(response, limit, onData)).chunks));
    } catch (error) {
      // On another origin, a network error usually means that CORS forbids the request.
      const isOutage = response || options.signal.aborted || url.startsWith(`${origin}/`);
      if (isOutage && failures < MAX_FILE_RETRIES) throw error;
      return error;
    }
  });
  if (result instanceof Error) throw result;
  return result;
}

export const isAsset = (name) => Object.hasOwn(SIZES, name);

function download(name, onProgress) {
  const isProgram = name.endsWith(".wasm");
  const mustBeWhole = isProgram || name.endsWith(".json");
  return withRetries(name, async ({ options, onData }) => {
    const response = await fetch(new URL(name, import.meta.url), options);
    if (!response.ok) throw new Error(`HTTP ${response.status}`);
    const type = response.headers.get("Content-Type") ?? "";
    // Captive portals, and hosts with a fallback page, answer every request with a page.
    if (type.startsWith("text/html")) throw new Error(`Content-Type: ${type}`);
    const compiling = isProgram && WebAssembly.compileStreaming(response.clone()).catch(() => null);
    const { chunks, size } = await readBody(response, Infinity, (size) => {
      onData();
      onProgress?.(size / SIZES[name]);
    });
    if (mustBeWhole && size !== SIZES[name]) throw new Error(`${size} / ${SIZES[name]} B`);
    return { response, chunks, compiling };
  });
}

let blobWorkerProbe;

/** Resolves to whether the host's content security policy lets a worker start from a blob. */
function allowsBlobWorkers(response) {
  // If the header is visible, avoid the probe, which the browser would report as a violation.
  const policy = response.headers.get("Content-Security-Policy") ?? "";
  if (/(default|script|child|worker)-src/.test(policy) && !policy.includes("blob:")) return false;
  return (blobWorkerProbe ??= new Promise((resolve, reject) => {
    const script = new Blob(["postMessage(true); close();"], { type: "text/javascript" });
    Object.assign(new Worker(URL.createObjectURL(script)), { onmessage: resolve, onerror: reject });
  }).then(Boolean, () => false));
}

async function load(name, onProgress) {
  const { response, chunks, compiling } = await download(name, onProgress);
  if (compiling) {
    const file = new Blob(chunks);
    assets.set(`${name}#bytes`, Promise.resolve(file));
    // Streaming compilation fails if the host sends the wrong content type.
    return (await compiling) ?? WebAssembly.compile(await file.arrayBuffer());
  }
  if (!name.endsWith(".js")) return new Blob(chunks);
  if (await allowsBlobWorkers(response)) return new Blob(chunks, { type: "text/javascript" });
  return new URL(name, import.meta.url).href;
}

const assets = new Map();

/**
 * Resolves to a file of this build as a blob. A program is compiled instead, and rejects if the
 * browser cannot compile it. A worker's script is a URL if the host forbids workers from blobs.
 * Once a program has loaded, `NAME#bytes` is its blob.
 */
export function loadAsset(name, onProgress) {
  if (!assets.has(name)) assets.set(name, load(name, onProgress));
  return assets.get(name);
}
