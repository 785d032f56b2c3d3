//! Handles settings and the cluster lifecycle: forms, the URL and starting clusters.

use frames::{action::Action, permission::Permission};
use protocol::{ClusterName, Query, ToConductor};
use types::settings::{ElectionWarning, SettingError, Settings};

use crate::{
    Effect, Model, Overlay,
    features::{lessons::shows_lesson, settings::SettingsDialog},
    model::intent::Intent,
    session::{
        Phase, Session,
        notices::PageNotice,
        requests::Purpose,
        setup::{self, default_settings},
    },
};

/// A user action on settings or clusters.
#[derive(Debug, Clone, PartialEq)]
pub enum ClusterMsg {
    /// Updates a field of the settings form. Carries the setting's name and the new text.
    EditSetting(String, String),
    /// Commits a field when it loses focus. Carries the setting's name and the final text. The
    /// change takes effect if the setting can be changed at runtime.
    ApplySetting(String, String),
    /// Changes settings of the running cluster.
    Set(Vec<(&'static str, u64)>),
    /// Keeps a cluster even though its settings differ from the URL.
    KeepSettings,
    /// Opens another cluster with the URL's settings.
    OpenAlternate,
    /// Sets the name of the new cluster.
    Name(String),
    /// Sets whether to keep the current cluster when a new one starts.
    KeepCurrent(bool),
    /// Starts a cluster with the settings of the form.
    Start,
    /// Wipes every disk and restarts the cluster.
    Reset {
        /// Whether to use the URL's settings instead of the current ones.
        use_url_settings: bool,
    },
    /// Takes control of a cluster that is open in another browser tab.
    TakeOver,
    /// Restarts the conductor's worker.
    Restart,
    /// Reloads the page.
    Reload,
    /// Opens the cluster without the URL's settings.
    OpenPlainUrl,
    /// Selects a saved cluster for deletion, or clears the selection.
    Choose(Option<ClusterName>),
    /// Deletes the chosen cluster.
    Delete,
    /// Downloads the recording of the run as a file.
    SaveRecording,
    /// Downloads the disks of all stores as a file.
    SaveDisks,
}

impl SettingsDialog {
    /// The key of the reason why the form cannot start its cluster, if there is one.
    #[must_use]
    pub fn new_cluster_obstacle(&self, session: &Session) -> Option<&'static str> {
        if self.form_settings(session).is_err() {
            Some("settings-invalid")
        } else if self.keeps_cluster {
            self.new_cluster_name().is_none().then_some("settings-invalid-name")
        } else {
            let can_wipe = matches!(session.phase, Phase::Open | Phase::CannotOpen(_));
            (!can_wipe).then_some("menu-not-open")
        }
    }

    pub(crate) fn update(&mut self, msg: ClusterMsg, session: &mut Session) -> Vec<Intent> {
        match msg {
            ClusterMsg::EditSetting(name, text) => {
                // Do not apply the value until the field loses focus, because a partially typed
                // number would also be valid.
                self.form.edit(name, text);
                Vec::new()
            }
            ClusterMsg::ApplySetting(name, text) => self.apply_setting(session, name, text),
            ClusterMsg::Set(settings) => settings
                .into_iter()
                .map(|(name, value)| Intent::Act(Action::Set { name: name.to_owned(), value }))
                .collect(),
            ClusterMsg::KeepSettings => {
                keep_settings(session).into_iter().map(Intent::Effect).collect()
            }
            ClusterMsg::OpenAlternate => {
                let setup = &session.setup;
                let url = setup.url(&setup.alternate_cluster_name(), setup.settings);
                vec![Intent::Effect(Effect::Navigate(url))]
            }
            ClusterMsg::Name(text) => {
                self.new_name = text;
                Vec::new()
            }
            ClusterMsg::KeepCurrent(on) => {
                self.keeps_cluster = on;
                Vec::new()
            }
            ClusterMsg::Start => self.start_cluster(session),
            // A scenario resets to its initial settings, because its script may have changed them.
            ClusterMsg::Reset { use_url_settings } => {
                let settings = if use_url_settings || session.startup.script.is_some() {
                    session.setup.settings
                } else {
                    session.cluster().settings()
                };
                vec![Intent::GoLive, Intent::ResetCluster(settings)]
            }
            ClusterMsg::TakeOver => vec![Intent::TakeOver],
            ClusterMsg::Restart => vec![Intent::RestartWorker],
            ClusterMsg::Reload => {
                vec![Intent::Effect(Effect::StopWorker), Intent::Effect(Effect::Reload)]
            }
            ClusterMsg::OpenPlainUrl => {
                let setup = &session.setup;
                vec![Intent::Effect(Effect::Navigate(setup.url(&setup.named, default_settings())))]
            }
            ClusterMsg::Choose(cluster) => {
                if let Some((_, chosen)) = &mut session.storage.full {
                    *chosen = cluster;
                }
                Vec::new()
            }
            ClusterMsg::Delete => {
                let chosen = session.storage.full.as_mut().and_then(|(_, chosen)| chosen.take());
                chosen
                    .map(|cluster| Effect::send(ToConductor::Delete(cluster)))
                    .into_iter()
                    .map(Intent::Effect)
                    .collect()
            }
            ClusterMsg::SaveRecording => {
                request_download(session, Purpose::Recording, Query::Recording)
            }
            ClusterMsg::SaveDisks => request_download(session, Purpose::Disks, Query::Disks),
        }
    }

    /// The current settings with the user's edits from the form applied.
    ///
    /// # Errors
    ///
    /// Returns the error for the first invalid setting.
    pub fn form_settings(&self, session: &Session) -> Result<Settings, SettingError> {
        let mut settings = session.cluster().settings();
        for (name, text) in &self.form.touched {
            setup::set_setting(&mut settings, name, text)?;
        }
        let is_new = session.overlay == Some(Overlay::NewCluster);
        // Unless the user chose a replica count, use the default (one replica per store) for a new
        // preset or fixed membership. With fixed membership, replicas cannot be added later.
        let is_other_preset = settings.preset != session.cluster().settings().preset;
        let is_everywhere = is_other_preset || settings.dialect().fixed_membership;
        if is_new && is_everywhere && !self.form.is_edited(setup::REPLICAS) {
            settings.replicas = setup::default_settings().replicas;
        }
        settings.validate()
    }

    /// The text to show in the form field of setting `name`: what the user typed, or else the
    /// setting's effective value.
    #[must_use]
    pub fn setting_field_text(&self, session: &Session, name: &str) -> String {
        let mut settings =
            self.form_settings(session).unwrap_or_else(|_| session.cluster().settings());
        // A region cannot have more replicas than there are stores.
        settings.replicas = settings.replicas.min(settings.stores);
        self.form.text(name, settings)
    }

    /// Commits the text of a settings field. In the settings dialog, all edits are applied to the
    /// running cluster as soon as the whole form is valid.
    fn apply_setting(&mut self, session: &Session, name: String, text: String) -> Vec<Intent> {
        self.form.edit(name, text);
        let (Some(Overlay::Settings), Ok(wanted)) = (&session.overlay, self.form_settings(session))
        else {
            return Vec::new();
        };
        setup::ordered_setting_changes(session.cluster().settings(), wanted)
            .into_iter()
            .map(|(name, value)| {
                Intent::Send(Action::Set { name: name.to_owned(), value }, Purpose::Setting(name))
            })
            .collect()
    }

    /// The name of the cluster to start, or `None` if the entered name is invalid.
    #[must_use]
    pub fn new_cluster_name(&self) -> Option<ClusterName> {
        match self.new_name.as_str() {
            "" => Some(setup::placeholder_cluster_name()),
            typed => ClusterName::try_from(typed.to_owned()).ok(),
        }
    }

    /// Starts a cluster with the form's settings, alongside or in place of the current one.
    fn start_cluster(&self, session: &mut Session) -> Vec<Intent> {
        if !session.setup.options.allows(Permission::Settings) {
            session.notify(PageNotice::NotAllowed);
            return Vec::new();
        }
        let Ok(settings) = self.form_settings(session) else {
            return Vec::new();
        };
        match self.new_cluster_name() {
            _ if !self.keeps_cluster => {
                let is_possible = matches!(session.phase, Phase::Open | Phase::CannotOpen(_));
                if is_possible { vec![Intent::ResetCluster(settings)] } else { Vec::new() }
            }
            Some(name) => {
                let mut url = session.setup.url(&name, settings);
                if !self.new_name.is_empty() {
                    url.push_str("&new=1");
                }
                vec![Intent::Effect(Effect::Navigate(url))]
            }
            None => Vec::new(),
        }
    }
}

fn request_download(session: &mut Session, purpose: Purpose, query: Query) -> Vec<Intent> {
    session.overlay = None;
    let id = session.new_request(purpose);
    // Request the recording from the live cluster even while viewing its past, because the full
    // recording includes the displayed time.
    let is_live = query == Query::Recording && !session.shows_recording();
    let effect = if is_live {
        Effect::send(ToConductor::Query { id, query })
    } else {
        session.build_query_effect(id, query)
    };
    vec![Intent::Effect(effect)]
}

/// A warning if the settings prevent the shown region from electing a leader. Lessons and
/// scripted scenarios use such settings deliberately, so the warning is suppressed for them.
#[must_use]
pub fn election_warning(model: &Model) -> Option<ElectionWarning> {
    let is_scenario = model.session.past.is_some() || model.session.startup.script.is_some();
    let is_intended = model.session.phase != Phase::Open || shows_lesson(model) || is_scenario;
    let frame = model.session.frame.as_ref().filter(|_| !is_intended)?;
    frame.settings.election_warning().filter(|_| model.cluster().leader().is_none())
}

/// Keeps the cluster's settings and updates the URL to match.
fn keep_settings(session: &mut Session) -> Option<Effect> {
    session.setup.settings = session.cluster().settings();
    session.setup.is_new = false;
    session.update_url()
}
