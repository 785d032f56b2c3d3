// The entry point of all workers. The build appends it to the bindings of each program, which
// define `wasm_bindgen`. Outside a worker, such as in Node, this part does nothing.
if (globalThis.WorkerGlobalScope) {
  const assets = new Map();
  const requests = new Map();

  // Only the page downloads assets, so a worker asks its owner. See spawn.js for the other side.
  self.loadAsset = (asset) => {
    if (!assets.has(asset)) {
      assets.set(asset, new Promise((resolve, reject) => requests.set(asset, { resolve, reject })));
      postMessage({ asset });
    }
    return assets.get(asset);
  };
  addEventListener("message", (event) => {
    const { data } = event;
    if (!data?.asset) return;
    event.stopImmediatePropagation();
    const { resolve, reject } = requests.get(data.asset);
    if (data.error) reject(new Error(data.error));
    else resolve(data.value);
  });

  // The program replaces these handlers after the first message.
  self.onmessage = self.onmessageerror = ({ data }) => {
    // A browser that cannot pass a compiled program sends `messageerror`, which has no data.
    if (!data) return postMessage({ needsBytes: true });
    const { program, script, module, siteUrl, workerRoles } = data;
    Object.assign(self, { siteUrl, workerRoles });
    assets.set(`${program}.js`, Promise.resolve(script));
    assets.set(`${program}_bg.wasm`, Promise.resolve(module));
    wasm_bindgen({ module_or_path: module }).then(
      () => postMessage({ isReady: true }),
      (error) => postMessage(String(error)),
    );
  };
}
