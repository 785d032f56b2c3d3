//! Tests of the page's logic on simulated clusters. Their transcripts are in `tests/transcripts`.

mod browser;
mod caption;
mod catalogs;
mod causes;
mod corpus;
mod demos;
mod display;
mod drafts;
mod epochs;
mod figures;
mod late_results;
mod lessons;
mod motion;
mod narration;
mod opening;
mod positions;
mod returning;
mod screen;
mod scripted;
mod scripts;
mod search;
mod soak;
mod steps;
mod transcript;
mod violations;
