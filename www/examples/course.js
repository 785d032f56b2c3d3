// The text of the course page follows its clusters.

const election = document.getElementById("election");
const crash = document.getElementById("crash");
let leader = null;

election.addEventListener("state", (event) => {
  leader = event.detail.leader;
  document.getElementById("leader").textContent = leader ? `S${leader}` : "nobody";
  crash.disabled = !leader;
});
crash.addEventListener("click", () => election.ask(`crash S${leader}`));
