// Lets a test cause the browser's failures inside a worker, and decide when its timers fire. The
// databases and transactions are real. `controls.rs` calls these and documents them.

const connections = new Set();
const durabilities = new Set();
let failure = null;
let heldTimers = null;
let lastTimer = 0;

const controls = {
  ping() {},
  hasBegunTransaction() {
    return connections.size > 0;
  },
  listDurabilities() {
    return [...durabilities].join();
  },
  closeConnections() {
    for (const connection of connections) connection.close();
    connections.clear();
  },
  failTransactions(next) {
    failure = next;
  },
  holdTimers() {
    heldTimers = new Map();
  },
  listTimers() {
    return [...heldTimers.values()].map((timer) => timer.delay);
  },
  fireTimers() {
    const timers = [...heldTimers.values()];
    heldTimers.clear();
    for (const timer of timers) timer.callback();
  },
};

addEventListener("message", (event) => {
  if (!event.data?.control) return;
  event.stopImmediatePropagation();
  postMessage({ result: controls[event.data.control](event.data.argument) });
});

const { transaction } = IDBDatabase.prototype;
IDBDatabase.prototype.transaction = function (tables, mode, options) {
  connections.add(this);
  const begun = transaction.call(this, tables, mode, options);
  if (mode === "readwrite") durabilities.add(begun.durability);
  if (failure?.mode === mode && failure.skip-- <= 0) abortAtEnd(begun, failure.error);
  return begun;
};

const withNewRows = new WeakSet();
const { put } = IDBObjectStore.prototype;
IDBObjectStore.prototype.put = function (value, key) {
  withNewRows.add(this.transaction);
  return put.call(this, value, key);
};

// The requests succeed first, as they do when a commit exceeds the quota.
function abortAtEnd(begun, name) {
  queueMicrotask(() => {
    begun.objectStore(begun.objectStoreNames[0]).count().onsuccess = () => {
      if (name === "QuotaExceededError" && !withNewRows.has(begun)) return;
      Object.defineProperty(begun, "error", { value: new DOMException("a test's fault", name) });
      begun.abort();
    };
  });
}

const { setTimeout, clearTimeout } = self;
self.setTimeout = (callback, delay) => {
  if (!heldTimers) return setTimeout(callback, delay);
  // The browser's own IDs are positive.
  heldTimers.set(--lastTimer, { callback, delay });
  return lastTimer;
};
self.clearTimeout = (id) => heldTimers?.delete(id) || clearTimeout(id);
