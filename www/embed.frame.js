// Runs inside an embed, loaded by `boot.js`. It reports the required height and unhandled keys to
// the host page, fetches files through that page, and notifies the app when it is not visible.

const MESSAGE_PREFIX = "raft-playground/1";
// The stage height as a fraction of its width, and its limits in pixels.
const [STAGE_RATIO, MIN_STAGE_HEIGHT, MAX_STAGE_HEIGHT] = [0.42, 240, 420];
// The pixels that the map needs for each store, and for its other rows together.
const [MAP_ROW_HEIGHT, MAP_BASE_HEIGHT] = [44, 152];
// Minimum interval between height measurements, in milliseconds.
const MEASURE_INTERVAL_MS = 150;

// Timeout in ms for the host page's reply. Only a page with embed.js replies.
const HOST_TIMEOUT_MS = 5_000;

const postToHost = (message, ports) => {
  if (parent === self) return;
  parent.postMessage(`${MESSAGE_PREFIX} ${JSON.stringify(message)}`, "*", ports);
};

/**
 * Fetches a file named in an attribute through the host element. Resolves to null if the host gets
 * no response. The second argument comes from `withRetries`.
 */
export function fetchThroughPage(address, { options: { signal }, onData }) {
  return new Promise((resolve, reject) => {
    const { port1, port2 } = new MessageChannel();
    const timer = setTimeout(resolve, HOST_TIMEOUT_MS, null);
    signal.onabort = () => {
      port1.close();
      reject(signal.reason);
    };
    port1.onmessage = ({ data }) => {
      clearTimeout(timer);
      if (data === "fetching") onData();
      else if (data >= 400 && data < 600) resolve(new Response(null, { status: data }));
      else resolve(data instanceof Blob ? new Response(data) : null);
    };
    postToHost({ event: "file", address }, [port2]);
  });
}

// Computes the content height. Ignores the current height, to avoid a resize loop with the host.
function neededHeight() {
  const figure = document.querySelector(".figure");
  if (!figure) return 0;
  /** @type {HTMLElement} */
  const body = figure.querySelector(".figure__body");
  const stage = body.querySelector(".figure__stage");
  /** @type {HTMLElement} */
  const aside = body.querySelector(".figure__aside");
  const mapRows = body.querySelectorAll(".map__store").length;
  const mapHeight = MAP_BASE_HEIGHT + mapRows * MAP_ROW_HEIGHT;
  const preferred = Math.max(figure.clientWidth * STAGE_RATIO, mapHeight);
  const stageHeight = stage ? Math.min(Math.max(preferred, MIN_STAGE_HEIGHT), MAX_STAGE_HEIGHT) : 0;
  const asideHeight = aside?.offsetHeight ?? 0;
  const isStacked = getComputedStyle(body).flexDirection === "column";
  const bodyHeight = isStacked ? stageHeight + asideHeight : Math.max(stageHeight, asideHeight);
  // Only the body stretches.
  const height = figure.scrollHeight - body.offsetHeight + bodyHeight;
  const zoom = Number(getComputedStyle(document.documentElement).getPropertyValue("--ui-zoom"));
  return Math.ceil(height * (zoom || 1));
}

let [reportedHeight, timer, isStale] = [0, 0, false];
function reportHeight() {
  isStale = false;
  const height = neededHeight();
  if (!height || height === reportedHeight) return;
  reportedHeight = height;
  postToHost({ event: "size", height });
  // Canvas resizes the iframe that sends this message.
  if (parent === self) return;
  parent.postMessage(JSON.stringify({ subject: "lti.frameResize", height }), "*");
}
function measureSoon() {
  isStale = true;
  if (timer) return;
  reportHeight();
  timer = setTimeout(() => {
    timer = 0;
    if (isStale) measureSoon();
  }, MEASURE_INTERVAL_MS);
}
const changes = { childList: true, characterData: true, subtree: true };
new MutationObserver(measureSoon).observe(document.getElementById("app"), changes);
measureSoon();
addEventListener("resize", measureSoon);

// The app draws the panels for printing here. The shadow root keeps their IDs apart from those of
// the figure.
const panels = Object.assign(document.createElement("div"), { id: "embed-panels", inert: true });
const panelsRoot = panels.attachShadow({ mode: "open" });
panelsRoot.append(document.createElement("div"));
document.body.append(panels);
let panelsSize = null;
new ResizeObserver(() => {
  const { offsetWidth: width, offsetHeight: height } = panels;
  if (!height && !panelsSize) return;
  if (panelsRoot.childElementCount === 1) {
    const sheets = document.querySelectorAll("link[rel=stylesheet]");
    panelsRoot.append(...Array.from(sheets, (sheet) => sheet.cloneNode()));
  }
  panelsSize = { width, height };
  panels.style.cssText = `--width: ${width}px; --height: ${height}px`;
  panels.toggleAttribute("data-drawn", height > 0);
  postToHost({ event: "panels", ...panelsSize });
}).observe(panels);

// Intersection is computed against the top-level viewport, even in a cross-origin frame.
let [isInViewport, wasVisible] = [true, true];
function updateVisibility() {
  const isVisible = isInViewport && !document.hidden;
  if (isVisible !== wasVisible) {
    postMessage(`${MESSAGE_PREFIX} 0 ${isVisible ? "back" : "away"}`, "*");
  }
  wasVisible = isVisible;
}
document.addEventListener("visibilitychange", updateVisibility);
new IntersectionObserver((entries) => {
  isInViewport = entries.at(-1).isIntersecting;
  updateVisibility();
}).observe(document.documentElement);

// Keys that the browser needs to activate controls and to type, by element selector. They are not
// forwarded to the host page.
const NATIVE_KEYS = { "button, a, summary": /^(Enter| )$/, "input, select, textarea": /./ };
function isHandled({ target, key, defaultPrevented, isComposing }) {
  const uses = ([elements, keys]) => target.matches?.(elements) && keys.test(key);
  return defaultPrevented || isComposing || key === "Tab" || Object.entries(NATIVE_KEYS).some(uses);
}

// Keys that are currently down and were forwarded to the host page.
const forwardedKeys = new Set();
function forwardKey(event) {
  const { type, key, code, keyCode, repeat, shiftKey, ctrlKey, altKey, metaKey } = event;
  // Repeats and the keyup go to the same recipient as the initial keydown.
  if (type === "keydown" && !repeat) {
    if (isHandled(event)) forwardedKeys.delete(code);
    else forwardedKeys.add(code);
  }
  if (!forwardedKeys.has(code)) return;
  if (type === "keyup") forwardedKeys.delete(code);
  postToHost({ event: type, key, code, keyCode, repeat, shiftKey, ctrlKey, altKey, metaKey });
}
addEventListener("keydown", forwardKey);
addEventListener("keyup", forwardKey);
