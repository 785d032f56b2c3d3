//! Cluster-wide commands.

use frames::{
    action::{Action, MAX_STORES},
    permission::Permission,
};
use protocol::DiskKind;

use crate::{
    Msg, Overlay,
    commands::{
        Definition, DisabledReason, FIND_SYMPTOM, HEAL, LAB, LESSONS, Needs, OPEN_PRESENTER_VIEW,
        PARTITION, SHORTCUTS, WORKLOAD,
    },
    features::{playback::PastMsg, settings::ClusterMsg},
};

/// The commands of the cluster menu, grouped into sections.
pub static CLUSTER_MENU: [&[&Definition]; 3] = [
    &[&NEW_CLUSTER, &LESSONS, &FIND_SYMPTOM, &LAB, &OPEN_PRESENTER_VIEW, &SHORTCUTS],
    &[&WORKLOAD, &PARTITION, &HEAL, &ADD_STORE, &RESET],
    &[&SAVE_RECORDING, &SAVE_DISKS],
];

/// Adds a store.
pub static ADD_STORE: Definition = Definition {
    id: "add-store",
    allowed_by: Some(Permission::Stores),
    icon: "plus",
    label: "action-add-store",
    shortcut: "A",
    ..Definition::new(|model, ()| {
        if model.cluster().stores().len() as u64 >= MAX_STORES {
            Err(DisabledReason::TooManyStores)
        } else {
            Ok(Msg::Act(Action::AddStore))
        }
    })
};

/// Wipes every disk and restarts the cluster.
pub static RESET: Definition = Definition {
    id: "reset",
    icon: "reset",
    label: "action-reset",
    question: Some("confirm-reset"),
    // The reader of a figure may have stepped back, and must still be able to start over.
    needs: Needs::OpenCluster,
    ..Definition::new(|model, ()| {
        if model.session.can_act_on_external_run() {
            Err(DisabledReason::OwnServers)
        } else if model.session.shows_recording() || model.session.external.is_some() {
            Err(DisabledReason::InThePast)
        } else {
            Ok(Msg::Cluster(ClusterMsg::Reset { use_url_settings: false }))
        }
    })
};

/// Wipes every disk and restarts the cluster with the settings in the page's URL. A banner offers
/// this command when those settings differ from the cluster's current ones.
pub static RESET_TO_URL: Definition = Definition {
    id: "reset-as-asked",
    icon: "reset",
    label: "action-reset-as-asked",
    question: Some("confirm-reset-as-asked"),
    ..Definition::new(|_, ()| Ok(Msg::Cluster(ClusterMsg::Reset { use_url_settings: true })))
};

/// Opens the form for creating a new cluster.
pub static NEW_CLUSTER: Definition = Definition {
    id: "new-cluster",
    allowed_by: Some(Permission::Settings),
    icon: "cluster",
    label: "menu-new-cluster",
    needs: Needs::Nothing,
    ..Definition::new(|_, ()| Ok(Msg::Open(Overlay::NewCluster)))
};

/// Starts a new cluster from the past state that is being viewed.
pub static CONTINUE_FROM_PAST: Definition = Definition {
    id: "continue",
    icon: "move",
    label: "past-branch",
    needs: Needs::OpenCluster,
    ..Definition::new(|model, ()| match (&model.session.external, &model.session.past) {
        (Some(_), _) => Err(DisabledReason::OwnServers),
        (None, None) => Err(DisabledReason::InThePresent),
        (None, Some(_)) => Ok(Msg::Past(PastMsg::Branch)),
    })
};

/// Switches a cluster from simulated disks to real disks, keeping its data. This restarts all
/// stores.
pub static USE_REAL_DISKS: Definition = Definition {
    id: "real-disks",
    icon: "disk",
    label: "action-real-disks",
    question: Some("confirm-real-disks"),
    needs: Needs::OpenCluster,
    ..Definition::new(|model, ()| match model.session.storage.disks {
        Some(DiskKind::Simulated) => Ok(Msg::Past(PastMsg::OnRealDisks)),
        _ => Err(DisabledReason::HasRealDisks),
    })
};

/// Saves the recording of the run as a file.
pub static SAVE_RECORDING: Definition = Definition {
    id: "recording",
    icon: "download",
    label: "menu-download-recording",
    needs: Needs::OpenCluster,
    ..Definition::new(|_, ()| Ok(Msg::Cluster(ClusterMsg::SaveRecording)))
};

/// Saves the disks of all stores as a file.
pub static SAVE_DISKS: Definition = Definition {
    id: "disks",
    icon: "disk",
    label: "menu-download-disks",
    needs: Needs::OpenCluster,
    ..Definition::new(|_, ()| Ok(Msg::Cluster(ClusterMsg::SaveDisks)))
};
