//! The app's side of `www/downloads.js`.

use app_logic::run::DownloadProblem;
use gloo_events::EventListener;
use ui::browser::{property, window};
use web_sys::Event;
use yew::Callback;

/// Passes the current problem to `receiver`, and then each change.
pub fn subscribe(receiver: Callback<Option<DownloadProblem>>) -> EventListener {
    receiver.emit(current_problem());
    EventListener::new(&window(), "downloadproblem", move |_| receiver.emit(current_problem()))
}

fn current_problem() -> Option<DownloadProblem> {
    let problem = property(&window(), "downloadProblem");
    let field = |name| property(&problem, name).as_string();
    Some(DownloadProblem {
        kind: field("kind")?.parse().ok()?,
        file: field("file")?,
        detail: field("detail")?,
    })
}

/// Retries the failed and stalled downloads without further delay.
pub fn retry() {
    if let Ok(event) = Event::new("retrydownloads") {
        let _ = window().dispatch_event(&event);
    }
}
