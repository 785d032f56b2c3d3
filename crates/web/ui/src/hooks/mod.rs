//! Hooks that observe the browser, and the translations.

mod element_size;
mod file_drop;
mod media_query;
mod translation;
mod window_event;

pub use self::{
    element_size::{Size, use_element_size},
    file_drop::use_file_drop,
    media_query::{
        REDUCED_MOTION_QUERY, use_is_phone, use_media_query, use_pixel_ratio, use_reduced_motion,
    },
    translation::{Translator, use_translation},
    window_event::use_window_event,
};
