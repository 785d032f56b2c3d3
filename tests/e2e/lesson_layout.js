// Returns the parts of a lesson's step that the reader cannot see without scrolling.
const problems = [];
const visible = (selector) =>
  [...document.querySelectorAll(selector)].filter((element) => element.checkVisibility());
const report = (element, problem) =>
  problems.push(`${element.className} "${element.textContent.slice(0, 24)}" ${problem}`);

for (const element of visible(".lesson__body, .step-views")) {
  const hidden = element.scrollHeight - element.clientHeight;
  if (hidden > 1) report(element, `overflows by ${hidden} px`);
}

// `scrollWidth` is rounded, but a fraction of a pixel is enough for an ellipsis.
for (const element of visible(".logs__command > *, .data__cell, .map__data")) {
  const text = document.createRange();
  text.selectNodeContents(element);
  if (text.getBoundingClientRect().width > element.getBoundingClientRect().width + 0.02) {
    report(element, "is shortened");
  }
}

if (visible(".map").length > visible("[data-testid=map-client]").length) {
  problems.push("the map has no row for the client");
}

// The clicks of the test would scroll to a control, so check that each one is on top already.
for (const element of visible(".lesson :is(button, a):not(:disabled), .store, .map__grid [role=gridcell]")) {
  // A link that wraps has a box on each line.
  for (const { left, width, top, height } of element.getClientRects()) {
    const found = document.elementFromPoint(left + width / 2, top + height * 0.75);
    if (!found || !(element.contains(found) || found.closest(".stage")?.contains(element))) {
      report(element, "is covered");
    }
  }
}

for (const element of visible(".caption, [data-testid=notice]")) {
  report(element, "speaks beside the author");
}
return problems;
