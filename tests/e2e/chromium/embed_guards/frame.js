// Checks of www/embed.frame.js, in a page that has the outline of a figure instead of the app.
import { afterLayout, assertEqual, loadScript, nextTask, openWindow, until } from "./support.js";

const FIGURE = '<div class="figure"><div class="figure__body"><p class="figure__stage">';

/** `posted` has the messages to the host page, and `own` those to the embed's own window. */
async function openFrame(assets, html, { hasHost = true } = {}) {
  const page = await openWindow(`<style>p { margin: 0 }</style><div id="app">${html}</div>`);
  const [posted, own] = [[], []];
  const postMessage = (text, _, ports) => {
    posted.push({ ...JSON.parse(text.slice(text.indexOf("{"))), ports });
  };
  page.parent = hasHost ? { postMessage } : page;
  page.postMessage = (text) => own.push(text);
  const src = `${assets}/embed.frame.js`;
  await loadScript(page, { type: "module", src });
  return { page, posted, own, module: await page.eval(`import("${src}")`) };
}

const heights = (posted) => posted.filter(({ event }) => event === "size").map((m) => m.height);

function fireTimers({ timers }) {
  const callbacks = [...timers.values()];
  timers.clear();
  for (const callback of callbacks) callback();
}

export async function withoutHostNothingIsPosted(assets) {
  const { page, own } = await openFrame(assets, FIGURE, { hasHost: false });
  page.document.dispatchEvent(new page.Event("visibilitychange"));
  await afterLayout(page);
  assertEqual(own, []);
}

export async function heightIsNotReportedWithoutFigure(assets) {
  const { page, posted } = await openFrame(assets, FIGURE);
  fireTimers(page);
  page.document.querySelector(".figure").remove();
  await nextTask();
  assertEqual([heights(posted).length, page.errors], [1, []]);
}

export async function heightIsBoundedAndReportedOncePerChangeAndInterval(assets) {
  const { page, posted } = await openFrame(assets, FIGURE);
  const resize = (width) => {
    page.document.querySelector(".figure").style.width = `${width}px`;
    page.dispatchEvent(new page.Event("resize"));
  };
  posted.length = 0;
  for (const widths of [[700, 800, 100], [200], [9000]]) {
    widths.forEach(resize);
    fireTimers(page);
  }
  assertEqual(heights(posted), [240, 420]);
}

export async function keysThatTheEmbedUsesStayInIt(assets) {
  const { page, posted } = await openFrame(assets, "<input><button></button><p>");
  const press = (selector, key, init) => {
    for (const [type, repeat] of [["keydown", false], ["keydown", true], ["keyup", false]]) {
      // Only the first event shows who uses the key.
      const extra = type === "keydown" && !repeat ? init : {};
      const event = new page.KeyboardEvent(type, {
        key, code: key, repeat, bubbles: true, cancelable: true, ...extra,
      });
      if (extra?.isPrevented) event.preventDefault();
      page.document.querySelector(selector).dispatchEvent(event);
    }
  };
  press("input", "a");
  press("button", "Enter");
  press("p", "Tab");
  press("p", "b", { isComposing: true });
  press("p", "c", { isPrevented: true });
  press("button", "PageDown");
  assertEqual(posted.map(({ key }) => key), ["PageDown", "PageDown", "PageDown"]);
}

export async function onlyFileOrErrorStatusIsTakenFromHost(assets) {
  const { page, posted, module } = await openFrame(assets, "");
  const start = (signal = {}, onData = () => {}) => {
    page.timers.clear();
    const result = module.fetchThroughPage("a.toml", { options: { signal }, onData });
    return { result: result.then((response) => response?.status), port: posted.at(-1).ports[0] };
  };
  for (const [reply, status] of [[new Blob(), 200], [404, 404], [302], [600], ["text"]]) {
    const { result, port } = start();
    port.postMessage(reply);
    assertEqual([await result, page.errors], [status, []]);
  }

  const unanswered = start();
  fireTimers(page);
  assertEqual(await Promise.race([unanswered.result, nextTask().then(() => "waits")]), undefined);

  // A host page that has started to answer may take longer, until the download is aborted.
  const controller = new AbortController();
  let hasData = false;
  const slow = start(controller.signal, () => (hasData = true));
  slow.port.postMessage("fetching");
  await until(() => hasData);
  fireTimers(page);
  controller.abort("aborted");
  assertEqual(await Promise.race([slow.result.catch(String), nextTask()]), "aborted");
}
