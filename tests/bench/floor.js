// The floor: the least work that a browser must do to replicate writes to three IndexedDB disks.
// A relay worker sends one batch every 10 ms to three store workers, and each store writes the
// batch in one transaction. There is no Raft, and nothing is drawn.

const STORES = 3;
const QUORUM = 2;
const BATCH_INTERVAL_MS = 10;
// The size of a key and a value in the page's workload.
const WRITE_BYTES = 20;

function runRelay(perSecond) {
  // The number of stores that have written each batch, until all of them have.
  const copies = new Map();
  let acknowledged = 0;
  const stores = Array.from({ length: STORES }, (_, id) => {
    const store = new Worker("floor.js");
    store.postMessage({ database: `floor-${perSecond}-${id}` });
    store.onmessage = ({ data: { index, count } }) => {
      const written = (copies.get(index) ?? 0) + 1;
      if (written === QUORUM) acknowledged += count;
      if (written === STORES) copies.delete(index);
      else copies.set(index, written);
    };
    return store;
  });
  const started = performance.now();
  let index = 0;
  setInterval(() => {
    // Size the batch by the elapsed time, so that a late timer does not lower the rate.
    const count = Math.floor(((performance.now() - started) * perSecond) / 1000) - index;
    if (count === 0) return;
    const bytes = new Uint8Array(count * WRITE_BYTES);
    for (const store of stores) store.postMessage({ index, count, bytes });
    index += count;
  }, BATCH_INTERVAL_MS);
  onmessage = () => postMessage(acknowledged);
}

function runStore(name) {
  const opened = new Promise((resolve, reject) => {
    const request = indexedDB.open(name);
    request.onupgradeneeded = () => request.result.createObjectStore("log");
    request.onsuccess = () => resolve(request.result);
    request.onerror = () => reject(request.error);
  });
  onmessage = async ({ data: { index, count, bytes } }) => {
    // The same durability as `Database::begin_write`.
    const transaction = (await opened).transaction("log", "readwrite", { durability: "strict" });
    transaction.objectStore("log").put(bytes, index);
    transaction.oncomplete = () => postMessage({ index, count });
  };
}

// The first message selects the worker's role.
onmessage = ({ data }) => (data.database ? runStore(data.database) : runRelay(data.perSecond));
