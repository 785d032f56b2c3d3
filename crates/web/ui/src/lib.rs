//! General-purpose controls, hooks and wrappers around browser APIs. They know nothing about Raft.
//!
//! A page must provide a [`hooks::Translator`] as context, render the [`IconSprite`], and include
//! the design tokens and the stylesheets of this directory.

mod announcement;
mod arrow_key_group;
pub mod browser;
mod button;
mod choice;
mod copy_button;
mod dialog;
mod field;
pub mod files;
pub mod focus;
pub mod hooks;
mod icon;
mod menu;
mod placement;
mod rich_text;
mod show_more;
pub mod storage;
mod tabs;
mod tooltip;
mod translatable;

pub use self::{
    announcement::Announcement,
    arrow_key_group::ArrowKeyGroup,
    button::{Button, IconButton, Variant},
    choice::{Choice, Segmented, Select},
    copy_button::CopyButton,
    dialog::{Dialog, DialogBanner},
    field::{FileButton, field_value, is_checked},
    icon::{Icon, IconSprite},
    menu::{Menu, MenuGroup, MenuItem, MenuSeparator},
    rich_text::{Paragraphs, RichText},
    show_more::{ShowMore, use_list_limit},
    tabs::{Tab, Tabs},
    tooltip::Tooltip,
    translatable::Translatable,
};
