// The floor for moving messages: four dots travel between five points on a canvas of the stage's
// size. There is no cluster, and nothing else is drawn.

const TRAVEL_MS = 900;
const DOT_RADIUS = 12;

const canvas = document.querySelector("canvas");
canvas.width = innerWidth * 0.6;
canvas.height = innerHeight - 170;
const context = canvas.getContext("2d");

const [leader, ...followers] = Array.from({ length: 5 }, (_, index) => {
  const angle = (index * 2 * Math.PI) / 5;
  const radius = canvas.height * 0.4;
  return {
    x: canvas.width / 2 + radius * Math.sin(angle),
    y: canvas.height / 2 - radius * Math.cos(angle),
  };
});

function draw(now) {
  const progress = 1 - Math.abs(((now / TRAVEL_MS) % 2) - 1);
  context.clearRect(0, 0, canvas.width, canvas.height);
  for (const follower of followers) {
    const x = leader.x + (follower.x - leader.x) * progress;
    const y = leader.y + (follower.y - leader.y) * progress;
    context.beginPath();
    context.arc(x, y, DOT_RADIUS, 0, 2 * Math.PI);
    context.fill();
  }
  requestAnimationFrame(draw);
}

requestAnimationFrame(draw);
