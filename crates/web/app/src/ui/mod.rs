//! General-purpose controls. They know nothing about Raft.

mod arrow_key_group;
mod button;
mod choice;
mod copy_button;
mod dialog;
mod field;
pub mod focus;
mod icon;
mod menu;
mod placement;
mod show_more;
mod tabs;
mod tooltip;
mod translatable;

pub use self::{
    arrow_key_group::ArrowKeyGroup,
    button::{Button, IconButton, Variant},
    choice::{Choice, Segmented, Select},
    copy_button::CopyButton,
    dialog::{Dialog, DialogBanner},
    field::{FileButton, field_value, is_checked},
    icon::{Icon, IconSprite},
    menu::{Menu, MenuGroup, MenuItem, MenuSeparator},
    show_more::{ShowMore, use_list_limit},
    tabs::{Tab, Tabs},
    tooltip::Tooltip,
    translatable::Translatable,
};
