//! Setting value types and their numeric representation in forms, share links and recordings.

use serde::{Deserialize, Serialize};

use crate::{link::LatencyShape, raft::Preset, store::ReadMode};

/// The value of an on/off setting that can override the cluster's Raft preset.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize, Deserialize)]
pub enum Override {
    Off,
    On,
    /// Use the preset's value.
    #[default]
    Preset,
}

impl Override {
    /// Whether the setting is on, given the preset's value for it.
    #[must_use]
    pub const fn or(self, preset: bool) -> bool {
        match self {
            Self::Off => false,
            Self::On => true,
            Self::Preset => preset,
        }
    }
}

impl From<bool> for Override {
    fn from(on: bool) -> Self {
        if on { Self::On } else { Self::Off }
    }
}

/// The valid values of a setting.
pub(super) struct Domain {
    pub(super) unit: &'static str,
    pub(super) min: u64,
    pub(super) max: u64,
    pub(super) names: &'static [&'static str],
}

/// Returns the domain of a numeric setting: the integers from `min` to `max`, inclusive.
pub(super) const fn range(min: u64, max: u64, unit: &'static str) -> Domain {
    Domain { unit, min, max, names: &[] }
}

/// Returns the domain of a setting whose options are the values of `T`.
pub(super) const fn choice<T: Choice>() -> Domain {
    Domain { unit: "", min: 0, max: T::NAMES.len() as u64 - 1, names: T::NAMES }
}

/// A type that can be used as a setting's value.
pub(super) trait Value: Sized {
    fn to_number(self) -> u64;

    /// Converts from the numeric representation, or returns `None` if `number` is invalid.
    fn from_number(number: u64) -> Option<Self>;
}

impl Value for u64 {
    fn to_number(self) -> u64 {
        self
    }

    fn from_number(number: u64) -> Option<Self> {
        Some(number)
    }
}

/// A type with a small set of named values.
pub(super) trait Choice: Copy + PartialEq + 'static {
    /// All values, indexed by their numeric representation.
    const VALUES: &'static [Self];
    /// The names of the values in files, share links and URL parameters.
    const NAMES: &'static [&'static str];
}

impl<T: Choice> Value for T {
    fn to_number(self) -> u64 {
        Self::VALUES.iter().position(|value| *value == self).map_or(0, |index| index as u64)
    }

    fn from_number(number: u64) -> Option<Self> {
        let index = usize::try_from(number).ok()?;
        Self::VALUES.get(index).copied()
    }
}

impl Choice for bool {
    const VALUES: &'static [Self] = &[false, true];
    const NAMES: &'static [&'static str] = &["off", "on"];
}

impl Choice for Override {
    const VALUES: &'static [Self] = &[Self::Off, Self::On, Self::Preset];
    const NAMES: &'static [&'static str] = &["off", "on", "preset"];
}

impl Choice for Preset {
    const VALUES: &'static [Self] = &Self::ALL;
    const NAMES: &'static [&'static str] =
        &[Self::TinyKv.name(), Self::Mit6824.name(), Self::Etcd.name(), Self::Raft.name()];
}

impl Choice for LatencyShape {
    const VALUES: &'static [Self] = &Self::ALL;
    const NAMES: &'static [&'static str] = &[Self::Uniform.name(), Self::LongTail.name()];
}

impl Choice for ReadMode {
    const VALUES: &'static [Self] = &Self::ALL;
    const NAMES: &'static [&'static str] =
        &[Self::Log.name(), Self::ReadIndex.name(), Self::Lease.name()];
}
