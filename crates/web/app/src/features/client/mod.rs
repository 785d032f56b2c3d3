//! The key-value client: a form, the results of its operations, and the generated workload.

mod form;
mod results;
mod workload;

use yew::prelude::*;

pub use self::workload::ClientDialogs;
use self::{form::Form, results::Results, workload::WorkloadStatus};

#[component]
pub fn Client() -> Html {
    html! {
        <div class="client" data-testid="client">
            <Form />
            <WorkloadStatus />
            <Results />
        </div>
    }
}
