// Returns the parts of a lesson's step that the reader cannot see without scrolling.
const problems = [];
const visible = (selector) =>
  [...document.querySelectorAll(selector)].filter((element) => element.checkVisibility());
const report = (element, problem) =>
  problems.push(`${element.className} "${element.textContent.slice(0, 24)}" ${problem}`);

for (const element of visible(".lesson__body, .step-views, .logs__command > *, .data__cell, .map__data")) {
  const height = element.scrollHeight - element.clientHeight;
  const width = element.scrollWidth - element.clientWidth;
  if (height > 1 || width > 0) report(element, `overflows by ${width}x${height}`);
}

// The clicks of the test would scroll to a control, so check that each one is on top already.
for (const element of visible(".lesson :is(button, a):not(:disabled), .store, .map__grid [role=gridcell]")) {
  const { left, width, top, height } = element.getBoundingClientRect();
  const found = document.elementFromPoint(left + width / 2, top + height * 0.75);
  if (!found || !(element.contains(found) || found.closest(".stage")?.contains(element))) {
    report(element, "is covered");
  }
}

for (const element of visible(".caption, [data-testid=notice]")) {
  report(element, "speaks beside the author");
}
return problems;
