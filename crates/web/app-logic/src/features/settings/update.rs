//! Handles settings and the cluster lifecycle: forms, the URL and starting clusters.

use protocol::{ClusterName, Query, ToConductor};
use types::{
    action::Action,
    permission::Permission,
    settings::{ElectionWarning, SettingError, Settings},
};

use crate::{
    Effect, Model, Overlay,
    features::stage::ring::Ring,
    session::{
        Phase,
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

impl Model {
    /// The key of the reason why the form cannot start its cluster, if there is one.
    #[must_use]
    pub fn new_cluster_obstacle(&self) -> Option<&'static str> {
        if self.form_settings().is_err() {
            Some("settings-invalid")
        } else if self.dialogs.forms.keeps_cluster {
            self.new_cluster_name().is_none().then_some("settings-invalid-name")
        } else {
            let can_wipe = matches!(self.session.phase, Phase::Open | Phase::CannotOpen(_));
            (!can_wipe).then_some("menu-not-open")
        }
    }

    pub(crate) fn update_cluster(&mut self, msg: ClusterMsg) -> Vec<Effect> {
        match msg {
            ClusterMsg::EditSetting(name, text) => {
                // Do not apply the value until the field loses focus, because a partially typed
                // number would also be valid.
                self.dialogs.forms.settings.edit(name, text);
                Vec::new()
            }
            ClusterMsg::ApplySetting(name, text) => self.apply_setting(name, text),
            ClusterMsg::Set(settings) => {
                let set = |(name, value): (&str, u64)| {
                    let name = name.to_owned();
                    self.act(Action::Set { name, value })
                };
                settings.into_iter().flat_map(set).collect()
            }
            ClusterMsg::KeepSettings => self.keep_settings(),
            ClusterMsg::OpenAlternate => self.open_alternate_cluster(),
            ClusterMsg::Name(text) => {
                self.dialogs.forms.new_name = text;
                Vec::new()
            }
            ClusterMsg::KeepCurrent(on) => {
                self.dialogs.forms.keeps_cluster = on;
                Vec::new()
            }
            ClusterMsg::Start => self.start_cluster(),
            // A scenario resets to its initial settings, because its script may have changed them.
            ClusterMsg::Reset { use_url_settings } => self.reset_cluster(
                match use_url_settings || self.session.startup.script.is_some() {
                    true => self.session.setup.settings,
                    false => self.cluster().settings(),
                },
            ),
            ClusterMsg::TakeOver => self.open_cluster(true),
            ClusterMsg::Restart => self.restart_worker(),
            ClusterMsg::Reload => vec![Effect::StopWorker, Effect::Reload],
            ClusterMsg::OpenPlainUrl => {
                let setup = &self.session.setup;
                vec![Effect::Navigate(setup.url(&setup.named, default_settings()))]
            }
            ClusterMsg::Choose(cluster) => {
                if let Some((_, chosen)) = &mut self.session.storage.full {
                    *chosen = cluster;
                }
                Vec::new()
            }
            ClusterMsg::Delete => {
                let chosen =
                    self.session.storage.full.as_mut().and_then(|(_, chosen)| chosen.take());
                let delete = chosen.map(|cluster| Effect::send(ToConductor::Delete(cluster)));
                delete.into_iter().collect()
            }
            ClusterMsg::SaveRecording => {
                self.request_download(Purpose::Recording, Query::Recording)
            }
            ClusterMsg::SaveDisks => self.request_download(Purpose::Disks, Query::Disks),
        }
    }

    fn request_download(&mut self, purpose: Purpose, query: Query) -> Vec<Effect> {
        self.overlay = None;
        let id = self.session.new_request(purpose);
        // Request the recording from the live cluster even while viewing its past, because the full
        // recording includes the displayed time.
        let is_live = query == Query::Recording && !self.session.shows_recording();
        vec![match is_live {
            true => Effect::send(ToConductor::Query { id, query }),
            false => self.session.build_query_effect(id, query),
        }]
    }

    /// The current settings with the user's edits from the form applied.
    ///
    /// # Errors
    ///
    /// Returns the error for the first invalid setting.
    pub fn form_settings(&self) -> Result<Settings, SettingError> {
        let mut settings = self.cluster().settings();
        for (name, text) in &self.dialogs.forms.settings.touched {
            setup::set_setting(&mut settings, name, text)?;
        }
        let is_new = self.overlay == Some(Overlay::NewCluster);
        // Unless the user chose a replica count, use the default (one replica per store) for a new
        // preset or fixed membership. With fixed membership, replicas cannot be added later.
        let is_other_preset = settings.preset != self.cluster().settings().preset;
        let is_everywhere = is_other_preset || settings.dialect().fixed_membership;
        if is_new && is_everywhere && !self.dialogs.forms.settings.is_edited(setup::REPLICAS) {
            settings.replicas = setup::default_settings().replicas;
        }
        settings.validate()
    }

    /// The text to show in the form field of setting `name`: what the user typed, or else the
    /// setting's effective value.
    #[must_use]
    pub fn setting_field_text(&self, name: &str) -> String {
        let settings = self.form_settings();
        let mut settings = settings.unwrap_or_else(|_| self.cluster().settings());
        // A region cannot have more replicas than there are stores.
        settings.replicas = settings.replicas.min(settings.stores);
        self.dialogs.forms.settings.text(name, settings)
    }

    /// A warning if the settings prevent the shown region from electing a leader. Lessons and
    /// scripted scenarios use such settings deliberately, so the warning is suppressed for them.
    #[must_use]
    pub fn election_warning(&self) -> Option<ElectionWarning> {
        let is_scenario = self.session.past.is_some() || self.session.startup.script.is_some();
        let is_intended = self.session.phase != Phase::Open || self.shows_lesson() || is_scenario;
        let frame = self.session.frame.as_ref().filter(|_| !is_intended)?;
        frame.settings.election_warning().filter(|_| self.cluster().leader().is_none())
    }

    /// Commits the text of a settings field. In the settings dialog, all edits are applied to the
    /// running cluster as soon as the whole form is valid.
    pub(crate) fn apply_setting(&mut self, name: String, text: String) -> Vec<Effect> {
        self.dialogs.forms.settings.edit(name, text);
        let (Some(Overlay::Settings), Ok(wanted)) = (&self.overlay, self.form_settings()) else {
            return Vec::new();
        };
        let mut effects = Vec::new();
        for (name, value) in setup::ordered_setting_changes(self.cluster().settings(), wanted) {
            let action = Action::Set { name: name.to_owned(), value };
            effects.extend(self.send_action(action, Purpose::Setting(name)));
        }
        effects
    }

    /// The name of the cluster to start, or `None` if the entered name is invalid.
    #[must_use]
    pub fn new_cluster_name(&self) -> Option<ClusterName> {
        match self.dialogs.forms.new_name.as_str() {
            "" => Some(setup::placeholder_cluster_name()),
            typed => ClusterName::try_from(typed.to_owned()).ok(),
        }
    }

    /// Starts a cluster with the form's settings, alongside or in place of the current one.
    pub(crate) fn start_cluster(&mut self) -> Vec<Effect> {
        if !self.session.setup.options.allows(Permission::Settings) {
            self.session.notify(PageNotice::NotAllowed);
            return Vec::new();
        }
        let Ok(settings) = self.form_settings() else {
            return Vec::new();
        };
        match self.new_cluster_name() {
            _ if !self.dialogs.forms.keeps_cluster => {
                let is_possible = matches!(self.session.phase, Phase::Open | Phase::CannotOpen(_));
                match is_possible {
                    true => self.reset_cluster(settings),
                    false => Vec::new(),
                }
            }
            Some(name) => {
                let mut url = self.session.setup.url(&name, settings);
                if !self.dialogs.forms.new_name.is_empty() {
                    url.push_str("&new=1");
                }
                vec![Effect::Navigate(url)]
            }
            None => Vec::new(),
        }
    }

    /// Wipes every disk and restarts the cluster with `settings`.
    pub(crate) fn reset_cluster(&mut self, settings: Settings) -> Vec<Effect> {
        self.overlay = None;
        self.inspector.clear();
        self.reset_run_state();
        self.stage.selected = None;
        self.stage.ring = Ring::default();
        self.session.storage.resumed = false;
        self.session.setup.settings = settings;
        let url_has_settings = !self.session.setup.url_settings.is_empty()
            || std::mem::take(&mut self.session.setup.is_new);
        self.session.startup.is_ready = false;
        self.session.requests.discard(&Purpose::Exercise);
        if std::mem::take(&mut self.reload).replays_exercise {
            // Restart the worker, because the current one would replay the saved run again.
            return self.restart_worker();
        }
        let is_paused = self.starts_paused();
        let reset = Effect::send(ToConductor::Reset { settings, is_paused });
        let url_update = url_has_settings.then(|| self.session.update_url()).flatten();
        std::iter::once(reset).chain(url_update).collect()
    }

    /// Keeps the cluster's settings and updates the URL to match.
    pub(crate) fn keep_settings(&mut self) -> Vec<Effect> {
        self.session.setup.settings = self.cluster().settings();
        self.session.setup.is_new = false;
        self.session.update_url().into_iter().collect()
    }

    /// Opens another cluster with the URL's settings and keeps this one.
    pub(crate) fn open_alternate_cluster(&self) -> Vec<Effect> {
        let cluster = self.session.setup.alternate_cluster_name();
        vec![Effect::Navigate(self.session.setup.url(&cluster, self.session.setup.settings))]
    }
}
