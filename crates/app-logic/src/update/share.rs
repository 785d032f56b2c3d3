//! Links to a moment of a run. The link contains everything that the replay needs, so nothing is
//! uploaded.

use base64::{Engine, prelude::BASE64_URL_SAFE_NO_PAD};
use protocol::{ReplayError, ReplayJob, ReplayResult, ToConductor};

use super::Effect;
use crate::state::{PageNotice, Purpose, State, page::Overlay};

/// The start of the address fragment that holds a run.
const NAME: &str = "run=";
/// The longest run in a link, in characters. Many chat and mail programs cut longer links.
const LENGTH_MAX: usize = 8_000;

/// The address fragment that holds a run.
#[must_use]
pub fn fragment(run: &[u8]) -> String {
    format!("#{NAME}{}", BASE64_URL_SAFE_NO_PAD.encode(run))
}

/// The run in an address fragment; empty if it is damaged, and absent if there is none.
#[must_use]
pub fn run_of(fragment: &str) -> Option<Vec<u8>> {
    let text = fragment.strip_prefix('#')?.strip_prefix(NAME)?;
    Some(BASE64_URL_SAFE_NO_PAD.decode(text).unwrap_or_default())
}

/// The address fragment that holds a run; absent if it is too long.
pub(super) fn link(run: &[u8]) -> Option<String> {
    Some(fragment(run)).filter(|link| link.len() <= LENGTH_MAX)
}

impl State {
    /// Creates a link to the moment that is shown.
    pub(crate) fn share(&mut self) -> Vec<Effect> {
        (self.share.link, self.share.copied) = (None, None);
        self.overlay = Some(Overlay::Share);
        if self.scene_moment().is_some() {
            // Its id is link enough.
            return Vec::new();
        }
        // An older link would lead to another moment.
        self.queries.retain(|_, purpose| *purpose != Purpose::Share);
        let ask = self.ask(Purpose::Share);
        let is_live = self.past.is_none();
        let job = ReplayJob::Share { is_live };
        vec![Effect::send(ToConductor::Replay { ask, job })]
    }

    /// Saves the run up to the moment that is shown as a scenario.
    pub(super) fn save_scenario(&mut self) -> Vec<Effect> {
        let ask = self.ask(Purpose::Scenario);
        let is_live = self.past.is_none();
        let job = ReplayJob::Write { is_live };
        vec![Effect::send(ToConductor::Replay { ask, job })]
    }

    pub(super) fn written(&mut self, result: Result<ReplayResult, ReplayError>) -> Vec<Effect> {
        match result {
            Ok(result) => {
                let name = format!("{}.toml", self.setup.cluster.as_str());
                let bytes = result.link;
                vec![Effect::Save { name, bytes }]
            }
            Err(error) => {
                self.notify(PageNotice::NoMoment(error));
                Vec::new()
            }
        }
    }

    pub(crate) fn shared(&mut self, result: Result<ReplayResult, ReplayError>) {
        // Otherwise the user has closed the dialog, and may have opened another one.
        if self.overlay != Some(Overlay::Share) {
            return;
        }
        match result.map(|result| link(&result.link)) {
            Ok(Some(link)) => self.share.link = Some(link),
            Ok(None) => {
                self.overlay = None;
                self.notify(PageNotice::TooLong);
            }
            Err(error) => {
                self.overlay = None;
                self.notify(PageNotice::NoMoment(error));
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_address_leads_back_to_the_run_that_it_was_made_of() {
        let run: Vec<u8> = (0..=255).collect();
        assert_eq!(run_of(&fragment(&run)), Some(run));
        assert_eq!(run_of(""), None);
        assert_eq!(run_of("#top"), None);
        assert_eq!(run_of("#run=%%%"), Some(Vec::new()));
    }
}
