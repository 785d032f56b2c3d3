// Keeps the page text in sync with the embed.

/** @type {RaftPlaygroundElement} */
const election = document.querySelector("#election");
/** @type {HTMLButtonElement} */
const crash = document.querySelector("#crash");
let leader = null;

election.addEventListener("state", (event) => {
  leader = event.detail.leader;
  document.getElementById("leader").textContent = leader ? `S${leader}` : "none";
  crash.disabled = !leader;
});
crash.addEventListener("click", () => election.ask(`crash S${leader}`));
