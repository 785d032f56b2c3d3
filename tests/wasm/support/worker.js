// The tests' counterpart of www/worker.js and www/spawn.js. `spawn.rs` appends it to the bindings of
// the test binary, which define `initSync` and `start_worker`. The first message is the compiled
// module, and `start_worker` replaces this handler.
self.onmessage = ({ data: module }) => {
  self.startWorker = (name) => {
    const worker = new Worker(import.meta.url, { type: "module", name });
    worker.postMessage(module);
    return worker;
  };
  initSync({ module });
  start_worker();
};
