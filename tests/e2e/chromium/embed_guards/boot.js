// Checks of www/boot.js. The modules that it imports are stand-ins, which record their calls.
import { addScript, afterLayout, assertEqual, openWindow, until } from "./support.js";

const HTML = `<p id="boot-hint"><p id="boot-problem"><p id="boot-detail"><p id="failed-detail">
  <progress></progress>`;
const MARKUP = "<b>bold</b>";
const MODULES = {
  "app.js": "export default async () => { calls.push('app'); await self.startApp?.(); };",
  "downloads.js": `
    export const isAsset = (name) => ["scenarios/a.toml", "app.css"].includes(name);
    export const loadAsset = async (name) => {
      await self.onAsset?.();
      return name.endsWith(".json") ? JSON.stringify(name) : name;
    };
    export const withRetries = (file, run) => calls.push(file) && run({ failures: 0 });
    export const fetchBounded = async (url, limit) => { throw "direct " + limit; };`,
  "embed.frame.js": "export const fetchThroughPage = async () => self.hostResponse;",
};

/** Runs boot.js to its end, or to its failure. `prepare` gets the window first. */
async function boot(assets, suffix, prepare = () => {}) {
  const page = Object.assign(await openWindow(HTML, suffix), { calls: [], reloads: 0 });
  const module = (source) => `data:text/javascript,${encodeURIComponent(source)}`;
  const imports = { "/hooks.js": module("export default () => calls.push('hooks');") };
  for (const [name, source] of Object.entries(MODULES)) {
    imports[`${assets}/${name}`] = module(source);
  }
  addScript(page, { type: "importmap", textContent: JSON.stringify({ imports }) });
  page.navigation.addEventListener("navigate", (event) => {
    if (event.navigationType !== "reload") return;
    page.reloads += 1;
    event.preventDefault();
  });
  prepare(page);
  await page.eval(`import("${assets}/boot.js")`).catch((error) => page.errors.push(String(error)));
  return page;
}

const asOwnTab = (page) => (page.parent = page);
const fetchText = (page, url) => page.fetchFile(url, 9).then((file) => file.text(), String);

export async function onlyBuiltInScenariosComeFromTheBuild(assets) {
  const page = await boot(assets, "");
  const names = ["scenarios/a.toml", "scenarios/mine.toml", "app.css"];
  const texts = await Promise.all(names.map((name) => fetchText(page, `${origin}/${name}`)));
  assertEqual(texts, ["scenarios/a.toml", "direct 9", "direct 9"]);
}

export async function onlyFrameAsksItsHostAndOnlyForOtherOrigins(assets) {
  const [frame, tab] = [await boot(assets, ""), await boot(assets, "", asOwnTab)];
  // The stand-ins fetch nothing.
  const other = "https://course.invalid/a.toml";
  assertEqual(await fetchText(frame, other), "direct 9");
  for (const page of [frame, tab]) page.hostResponse = new Response("host");
  assertEqual(await fetchText(tab, other), "direct 9");
  assertEqual(await fetchText(frame, `${origin}/a.toml`), "direct 9");
  assertEqual(await fetchText(frame, other), "host");
}

export async function firstTextsAreInTheLanguageOfTheUrl(assets) {
  for (const [query, tag] of [["?lang=ZH_tw", "zh-CN"], ["?lang=zh&lang=en-GB&lang=de", "en"]]) {
    assertEqual((await boot(assets, query)).firstTexts, { tag, source: `texts.${tag}.json` });
  }
}

export async function hooksLoadOnlyOnRequest(assets) {
  assertEqual((await boot(assets, "?hooks=0")).calls, ["app"]);
  assertEqual((await boot(assets, "?hooks=1")).calls, ["app", "hooks"]);
}

export async function frameScriptLoadsOnlyInEmbed(assets) {
  for (const [query, expected] of [["?embed=1", true], ["", false]]) {
    assertEqual((await boot(assets, query)).calls.includes("embed.frame.js"), expected);
  }
}

export async function failedPageStartsNothing(assets) {
  const page = await boot(assets, "", ({ document }) => {
    document.documentElement.dataset.failed = "no-worker";
  });
  assertEqual(page.calls, []);
}

export async function embedWaitsUntilItIsInView(assets) {
  let page;
  const booted = boot(assets, "?embed=1", (window) => {
    page = window;
    page.frameElement.style.top = "9000px";
  });
  await until(() => page?.document.documentElement.dataset.phase || page?.calls.length);
  await afterLayout(page);
  assertEqual(page.calls, []);
  page.frameElement.style.top = "0";
  await booted;
}

export async function detailsOfFailuresStayText(assets) {
  const page = await boot(assets, "", (page) => {
    page.onAsset = () => {
      page.downloadProblem = { kind: "failed", file: "app", detail: MARKUP };
      page.dispatchEvent(new page.Event("downloadproblem"));
    };
    page.startApp = () => {
      page.document.documentElement.dataset.failed = "panic";
      throw MARKUP;
    };
  });
  const text = (id) => page.document.getElementById(id).textContent;
  assertEqual([text("boot-detail"), text("failed-detail")], [`app ${MARKUP}`, MARKUP]);
  assertEqual([page.document.documentElement.dataset.failed, page.reloads], ["panic", 0]);
}

export async function runningPageIsNotReloadedForNewBuild(assets) {
  const page = await boot(assets, "");
  page.downloadProblem = { kind: "outdated" };
  page.dispatchEvent(new page.Event("downloadproblem"));
  assertEqual(page.reloads, 0);
}

export async function onlyOwnTabIsCachedAndOnlyIfTheHostAgrees(assets) {
  const noStore = { headers: { "Cache-Control": "no-store" } };
  for (const [prepare, init, expected] of [
    [asOwnTab, {}, true],
    [asOwnTab, noStore, false],
    [asOwnTab, { status: 404 }, false],
    [undefined, {}, false],
  ]) {
    const page = await boot(assets, "", prepare);
    page.fetch = async () => new Response(null, init);
    page.navigator.serviceWorker.register = async () => page.calls.push("cache");
    for (const callback of page.timers.values()) await callback();
    assertEqual(page.calls.includes("cache"), expected);
  }
}
