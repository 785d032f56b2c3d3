//! Buttons and menu items for the commands of `app_logic::commands`.
//!
//! They render nothing for a command that the displayed run does not offer.

mod button;
mod menu_item;

pub use self::{button::CommandButton, menu_item::CommandMenuItem};
