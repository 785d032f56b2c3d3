// Globals of worker.js and offline.js. TypeScript has one library for all kinds of workers, which
// omits what only a service worker has.

declare var wasm_bindgen: (options: { module_or_path: unknown }) => Promise<unknown>;

declare var clients: Clients;
declare var registration: ServiceWorkerRegistration;
declare function skipWaiting(): Promise<void>;
declare function addEventListener<Name extends keyof ServiceWorkerGlobalScopeEventMap>(
  name: Name,
  listener: (event: ServiceWorkerGlobalScopeEventMap[Name]) => unknown,
): void;
