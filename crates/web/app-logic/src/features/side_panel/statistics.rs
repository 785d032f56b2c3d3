//! The numbers that identify a run.

use protocol::DiskKind;

use crate::{
    Model,
    features::inspector::Field,
    text::{Message, format::group_digits, variants},
};

/// The messages in flight, the event, the seed, the hash and the kind of disks.
#[must_use]
pub fn run_statistics(model: &Model) -> Vec<Field> {
    let Some(frame) = &model.session.frame else {
        return Vec::new();
    };
    let event = match frame.event.segment {
        0 | 1 => group_digits(frame.event.seq),
        segment => format!("{segment}.{}", group_digits(frame.event.seq)),
    };
    let mut fields = vec![
        Field::new("status-in-flight", frame.messages.len()),
        Field::new("status-event", frame.event).shown_as(event),
        Field::new("status-seed", frame.settings.seed),
        Field { id: "run-hash", ..Field::new("status-hash", format!("{:016x}", frame.run_hash)) }
            .shown_as(format!("{:08x}", frame.run_hash >> 32)),
    ];
    if let Some(kind) = &model.session.storage.disks {
        let key = match kind {
            _ if model.session.shows_recording() => "disks-recording",
            DiskKind::IndexedDb => "disks-real",
            DiskKind::Memory { .. } => "disks-memory",
            DiskKind::Simulated => "disks-simulated",
        };
        let field = Field::new("status-disks", variants::disk_kind_name(kind));
        fields.push(field.shown_as(Message::new(key)));
    }
    fields
}
