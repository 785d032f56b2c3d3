// Starts a worker that checks hand-ins (crates/web/worker/src/handins.rs). The page waits for the first
// message, because browsers drop messages that arrive before there is a listener.
import init from "./replay-worker.js";

init().then(
  () => postMessage({ Ok: null }),
  (error) => postMessage({ Panicked: String(error) }),
);
