// Sets the theme before the first paint and reports missing browser features. It runs first, and is
// a classic script because classic scripts are not subject to CORS.
(function () {
  "use strict";
  var root = document.documentElement;
  var query = new URLSearchParams(location.search);
  var savedTheme = null;
  try {
    savedTheme = localStorage.getItem("raft-playground-theme");
  } catch (error) {
    // Storage can be blocked in an iframe. In that case, ignore the saved theme.
  }
  // Keep in sync with `initial_model`.
  if (query.get("embed") === "1") savedTheme = "light";
  root.dataset.theme = query.get("theme") || savedTheme || "auto";

  function fail(reason) {
    root.dataset.failed = root.dataset.failed || reason;
  }
  if (typeof WebAssembly !== "object") {
    fail("no-wasm");
  } else if (typeof Worker !== "function") {
    fail("no-worker");
  }
  // A module that is blocked by CORS cannot report the failure itself.
  addEventListener(
    "error",
    function (event) {
      if (event.target && event.target.tagName === "SCRIPT" && event.target.type === "module") {
        fail("no-module");
      }
    },
    true,
  );

  // The submission checker runs no cluster.
  if (query.get("view") === "submissions") return;

  var embed = query.get("embed") === "1";

  // Starts the worker before the app, so that the engine compiles in parallel, and buffers its
  // messages until the app listens. An iframe with an opaque origin cannot start a worker from a
  // URL, so in that case the app starts the worker later.
  function startWorker() {
    if (root.dataset.failed || self.origin === "null") return;
    // Choose the worker's role. Keep in sync with `Setup::worker_role`.
    var simulated = query.has("disks") ? query.get("disks") === "simulated" : embed;
    var role = simulated ? "simulated" : "conductor";
    var recorded = query.has("recording") || location.hash.indexOf("#run=") === 0;
    if (!embed && /^copy-\d+$/.test(query.get("cluster"))) role = "continued";
    if (embed && recorded) role = "continued";
    if (query.has("lesson")) role = "simulated";
    var worker = new Worker("./worker.js", { type: "module", name: role });
    worker.role = role;
    worker.buffered = [];
    worker.onmessage = worker.onerror = function (event) {
      worker.buffered.push(event);
    };
    worker.postMessage(null);
    window.conductor = worker;
  }

  if (!embed || parent === self) return startWorker();

  // A figure that is off screen starts nothing. `loading="lazy"` is not enough, because browsers
  // load such frames thousands of pixels ahead, and some course sites remove the attribute.
  root.dataset.phase = "off-screen";
  window.whenInView = new Promise(function (resolve) {
    new IntersectionObserver(function (entries, observer) {
      if (!entries[entries.length - 1].isIntersecting) return;
      observer.disconnect();
      root.dataset.phase = "booting";
      resolve();
      startWorker();
    }).observe(root);
  });
})();
