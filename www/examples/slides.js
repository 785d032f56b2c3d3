Reveal.initialize({ hash: true, width: 1100, height: 720 });

// The keys of a presentation remote step through the figure on a slide, and then leave the slide.
const DIRECTIONS = {
  PageDown: "next", ArrowRight: "next", PageUp: "previous", ArrowLeft: "previous",
};
// A figure that does not load must not block the talk.
const LOAD_TIMEOUT_MS = 5_000;

// A figure with `stage` is a still picture.
const figureOn = (slide) => slide?.querySelector("raft-playground:not([stage])");

async function step(slide, direction) {
  const timeout = new Promise((resolve) => setTimeout(resolve, LOAD_TIMEOUT_MS, false));
  const answer = figureOn(slide).ask(`stage ${direction}`).catch(() => false);
  const hasMoved = await Promise.race([answer, timeout]);
  if (hasMoved || Reveal.getCurrentSlide() !== slide) return;
  if (direction === "next") Reveal.next();
  else Reveal.prev();
}

function onKey(event) {
  const [slide, direction] = [Reveal.getCurrentSlide(), DIRECTIONS[event.key]];
  const isModified = event.altKey || event.ctrlKey || event.metaKey || event.shiftKey;
  // A figure that has the focus steps by itself, and passes on the keys that it does not need.
  if (!direction || !figureOn(slide) || isModified || !event.isTrusted) return;
  if (Reveal.isOverview() || Reveal.isPaused()) return;
  event.preventDefault();
  event.stopPropagation();
  step(slide, direction);
}
addEventListener("keydown", onKey, { capture: true });

Reveal.on("slidechanged", ({ previousSlide, currentSlide }) => {
  const slides = Reveal.getSlides();
  const isBackward = slides.indexOf(previousSlide) > slides.indexOf(currentSlide);
  figureOn(currentSlide)?.ask(isBackward ? "stage last" : "stage 1").catch(() => {});
});
