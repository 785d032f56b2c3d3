//! General-purpose controls. They know nothing about Raft.

mod button;
mod choice;
mod dialog;
mod field;
pub mod focus;
mod icon;
mod menu;
mod placement;
mod tabs;
mod tooltip;

pub use self::{
    button::{Button, IconButton, Variant},
    choice::{Choice, Segmented, Select},
    dialog::Dialog,
    field::{FileButton, field_value, is_checked},
    icon::{Icon, IconSprite},
    menu::{Menu, MenuGroup, MenuItem, MenuSeparator},
    tabs::{Tab, Tabs},
    tooltip::Tooltip,
};
