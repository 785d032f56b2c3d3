// Sets the theme before the first paint, and reports why the page's modules cannot run. It is a
// classic script, because those are not subject to CORS. Its URL is the same in every build, so
// that it also runs in a cached page whose assets the server has deleted.
(function () {
  "use strict";
  var RETRY_DELAY_MS = 2000;
  // Translators and extensions add files of their own, which the page does not need.
  var STARTUP_FILES =
    ":is(script[type=module], link[rel=modulepreload], link[rel=stylesheet])" +
    ':is([src^="./"], [href^="./"])';

  var root = document.documentElement;
  var savedTheme = null;
  try {
    savedTheme = localStorage.getItem("raft-playground-theme");
  } catch (error) {
    // Storage can be blocked in an iframe. In that case, ignore the saved theme.
  }
  var query = new URLSearchParams(location.search);
  // Keep in sync with `initial_model`.
  if (query.get("embed") === "1") savedTheme = "light";
  root.dataset.theme = query.get("theme") || savedTheme || "auto";
  if (query.get("embed") === "1") root.dataset.route = "figure";

  if (location.protocol === "file:") {
    root.dataset.failed = "file";
  } else if (typeof WebAssembly !== "object") {
    root.dataset.failed = "no-wasm";
  } else if (typeof Worker !== "function") {
    root.dataset.failed = "no-worker";
  }

  function refetch(url) {
    return fetch(url, { cache: "reload", signal: AbortSignal.timeout(5000) }).catch(() => null);
  }

  /** Resolves to whether the server now has another build than this page. */
  self.isOutdated = async function () {
    var response = await refetch(location.href);
    var html = response ? await response.text().catch(() => "") : "";
    var assets = html.match(/assets\/[0-9a-f]+\/boot\.js/);
    return assets !== null && !document.head.innerHTML.includes(assets[0]);
  };

  /** Resolves to why the browser cannot use the element's file, or to null if it can. */
  async function findProblem(element) {
    var response = await refetch(element.src || element.href);
    if (!response || !response.ok) return "download";
    var type = response.headers.get("Content-Type");
    // Captive portals, and hosts with a fallback page, answer every request with a page.
    if (/html/i.test(type)) return "download";
    var expected = element.rel === "stylesheet" ? /css/i : /(java|ecma)script/i;
    return expected.test(type) ? null : "content-type";
  }

  /** Reports why the startup files cannot be used, and resolves to whether they now can. */
  async function checkFiles() {
    var files = document.querySelectorAll(STARTUP_FILES);
    var problem = (await Promise.all(Array.from(files, findProblem))).find(Boolean);
    if (problem && root.dataset.failed !== "sandbox") root.dataset.failed = problem;
    return !problem;
  }

  async function isBlockedByCors() {
    if (self.origin !== "null" || (await refetch(location.href))) return false;
    return fetch(location.href, { cache: "no-store", mode: "no-cors" }).then(Boolean, () => false);
  }

  // Browsers never fetch a failed module again, so the only way to retry is to reload.
  async function reloadWhenAvailable() {
    root.dataset.failed = "download";
    if (await isBlockedByCors()) root.dataset.failed = "sandbox";
    await checkFiles();
    // A browser may refuse a file that the server delivers, so each reload doubles the delay.
    var reloads = (history.state && history.state.reloads) || 0;
    while (!(await self.isOutdated())) {
      await new Promise((resolve) => setTimeout(resolve, RETRY_DELAY_MS * 2 ** reloads));
      if (await checkFiles()) break;
    }
    history.replaceState({ reloads: reloads + 1 }, "");
    location.reload();
  }

  function onError(event) {
    var isStartupFile = event.target.matches && event.target.matches(STARTUP_FILES);
    if (isStartupFile && !root.dataset.failed) reloadWhenAvailable();
  }
  addEventListener("error", onError, true);
  addEventListener("click", function (event) {
    if (event.target instanceof Element && event.target.closest("[data-reload]")) location.reload();
  });
})();
