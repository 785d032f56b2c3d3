// Keeps bookmarks of handins.html working.
const query = new URLSearchParams(location.search);
query.set("view", "submissions");
location.replace(`./?${query}${location.hash}`);
