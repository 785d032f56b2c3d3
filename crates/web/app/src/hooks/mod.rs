//! The hooks that components share.

mod dropped_files;
mod element_size;
mod focus_recovery;
mod media_query;
mod model;
mod preference;
mod reveal;
mod root_attributes;
mod shortcuts;
mod translation;
mod window_event;

pub use self::{
    dropped_files::{use_dropped_files, use_file_drop},
    element_size::{Size, use_element_size},
    focus_recovery::use_focus_recovery,
    media_query::{use_is_phone, use_media_query, use_pixel_ratio, use_reduced_motion},
    model::{Dispatch, use_dispatch, use_selector, use_shared_model},
    preference::use_preference,
    reveal::use_reveal,
    root_attributes::use_root_attributes,
    shortcuts::use_shortcuts,
    translation::{Translator, use_translation},
    window_event::use_window_event,
};
