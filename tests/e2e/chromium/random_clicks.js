// Looks for signs of a bug, and then chooses a control by the random number `arguments[0]`.
const root = document.documentElement;
const all = (selector) => [...document.querySelectorAll(selector)];

// The page can change between a choice and its click, so a failure also lists what was hit.
if (!window.hits) {
  window.hits = [];
  const record = ({ target }) => hits.push(target.closest("[data-testid]")?.dataset.testid);
  addEventListener("click", record, { capture: true });
}

function findProblem() {
  if (root.dataset.failed) return `the page failed: ${document.body.innerText}`;
  const [error] = all("[data-testid=blocking-screen], [data-notice=Unreadable]");
  if (error) return error.textContent;
  // The reasons of internal errors are English in both languages.
  const internal = /panick|diverged|worker exited|cannot be read|could not read|has no event/;
  const alerts = all("[role=alert]").map((alert) => alert.textContent);
  // A click can cancel the replay of a challenge's moves, and the page says so.
  const canceled = /cannot be read: it was canceled/;
  return alerts.find((text) => internal.test(text) && !canceled.test(text));
}

// A violation is expected in a prepared run, and after the user has broken an assumption of Raft.
function findUnexplainedViolation() {
  const [status] = all("[data-testid=check-invariants][data-severity=violation]");
  const frame = status && JSON.parse(window.playground?.frame() ?? "null");
  if (!frame || all("[data-testid=home]").length > 0) return;
  const isCause = ({ kind }) => kind.Wipe || kind.BugInjected;
  if (!frame.incidents.some(isCause)) return `unexplained check: ${status.textContent}`;
}

function leavesPage(control) {
  const isOtherPage = control.href && (control.target || control.pathname !== location.pathname);
  // The submission checker has no cluster, and a file dialog would block the browser.
  return isOtherPage || control.search?.includes("view=") || control.matches(":has([type=file])");
}

function toTarget(control) {
  const box = control.getBoundingClientRect();
  const x = Math.round(box.x + box.width / 2);
  const y = Math.round(box.y + box.height / 2);
  if (leavesPage(control) || !control.contains(document.elementFromPoint(x, y))) return [];
  return { x, y, name: control.dataset.testid ?? control.textContent.slice(0, 30) };
}

const controls = all("button, a[href], summary, [role=option], [role=slider], [role=gridcell]");
// Choose the kind of control first, so that a long log does not get most of the clicks.
const kinds = [...Map.groupBy(controls.flatMap(toTarget), ({ name }) => name).values()];
const kind = kinds[arguments[0] % kinds.length];
const problem = findProblem() ?? findUnexplainedViolation();
return {
  problem: problem ? `${problem} (hit since the page loaded: ${hits.join(", ")})` : null,
  target: kind?.[Math.floor(arguments[0] / kinds.length) % kind.length] ?? null,
};
