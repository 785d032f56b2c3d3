// Defines `startWorker`. The page imports this file, and the build appends it to the script of each
// worker, together with worker.js. Both provide `loadAsset`, `siteUrl` and `workerRoles`.
{
  const RETRY_DELAY_MS = 2_000;
  const scriptUrls = {};

  /** Like a `Worker`, but can be used while its program is still being downloaded. */
  class WorkerHandle {
    onerror = null;
    onmessage = null;
    #worker = null;
    /** The messages for the worker, or null once its program runs. */
    #queue = [];
    #isTerminated = false;
    /** Whether the browser cannot pass a compiled program to this worker. */
    #needsBytes = false;

    constructor(role) {
      this.#start(role).catch((error) => this.onerror?.(new ErrorEvent("error", error)));
    }

    async #start(role) {
      const program = Object.keys(workerRoles).find((name) => workerRoles[name].includes(role));
      const [script, module] = await Promise.all([
        loadAsset(`${program}.js`),
        loadAsset(`${program}_bg.wasm`),
      ]);
      if (this.#isTerminated) return;
      scriptUrls[program] ??= script instanceof Blob ? URL.createObjectURL(script) : script;
      const worker = (this.#worker = new Worker(scriptUrls[program], { name: role }));
      worker.postMessage({ program, script, module, siteUrl, workerRoles });
      const sendBytes = async () => {
        this.#needsBytes = true;
        const bytes = await this.#loadForWorker(`${program}_bg.wasm`);
        worker.postMessage({ program, script, module: bytes, siteUrl, workerRoles });
      };
      worker.onmessage = worker.onmessageerror = (event) =>
        event.data?.needsBytes ? sendBytes() : this.#receive(event);
      worker.onerror = (event) => {
        const isDownloadError = typeof script === "string" && !event.message;
        if (isDownloadError) setTimeout(() => this.#start(role), RETRY_DELAY_MS);
        else this.onerror?.(event);
      };
    }

    async #loadForWorker(name) {
      const asset = await loadAsset(name);
      if (!this.#needsBytes || !(asset instanceof WebAssembly.Module)) return asset;
      return (await loadAsset(`${name}#bytes`)).arrayBuffer();
    }

    #receive(event) {
      const { data } = event;
      if (data?.asset) {
        this.#loadForWorker(data.asset).then(
          (value) => this.#worker.postMessage({ asset: data.asset, value }),
          (error) => this.#worker.postMessage({ asset: data.asset, error: String(error) }),
        );
      } else if (data?.isReady) {
        for (const message of this.#queue) this.#worker.postMessage(message);
        this.#queue = null;
      } else {
        this.onmessage?.(event);
      }
    }

    postMessage(message, transfer) {
      if (!this.#queue) return this.#worker.postMessage(message, transfer);
      // The sender may free its buffer as soon as this call returns.
      this.#queue.push(message instanceof ArrayBuffer ? message.slice(0) : message);
    }

    terminate() {
      this.#isTerminated = true;
      this.#worker?.terminate();
    }
  }

  globalThis.startWorker = (role) => new WorkerHandle(role);
}
