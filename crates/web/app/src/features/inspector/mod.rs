//! The inspector: the state of the selected store, and the rows on its disk.

mod commands;
mod disk_tab;
mod fields;
mod header;
mod lists;
mod peers;
mod section;
mod store_tab;

pub use self::{disk_tab::DiskTab, store_tab::StoreTab};
