//! Draws one message as SVG.

use types::{
    frame::{MessageDetail, MessageFrame},
    id::RegionId,
    raft::MessageKind,
};
use web_sys::Element;

use crate::{
    animation::{DrawnMessage, MessagePath, set_attr},
    motion::key,
    platform::browser,
    state::{decimals::px, message::name, region::region_class},
};

const SVG_NAMESPACE: &str = "http://www.w3.org/2000/svg";
/// The cross icon that marks a lost message.
const CROSS_SVG: &str = r#"<circle r="7"/><path d="M-2.5 -2.5l5 5m0 -5l-5 5"/>"#;
/// The dot for a message of a region that is not shown.
const DOT_SVG: &str = r#"<g class="carry" data-testid="pill"><circle r="4.2"/></g>"#;
/// The width of a character in a label, in pixels.
const CHAR_WIDTH: f64 = 7.3;

/// The context for drawing messages: localized labels, and the regions that determine colors.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub(super) struct Labels {
    /// The texts for a granted and a rejected vote.
    pub(super) yes_no: [String; 2],
    /// The label of a `TimeoutNow` message.
    pub(super) now: String,
    /// The region that is shown. Messages of other regions are drawn as plain dots.
    pub(super) shown: Option<RegionId>,
    /// The ids of all regions, which determine their colors.
    pub(super) regions: Vec<RegionId>,
    /// Whether to omit message labels to save space.
    pub(super) short: bool,
}

impl Labels {
    fn is_other_region(&self, message: &MessageFrame) -> bool {
        self.shown.is_some_and(|shown| shown != message.region)
    }

    fn label_for(&self, message: &MessageFrame) -> String {
        if self.short || self.is_other_region(message) {
            return String::new();
        }
        match message.detail {
            MessageDetail::Commit(index)
                if matches!(
                    message.kind,
                    MessageKind::Snapshot | MessageKind::ReadIndexResponse
                ) =>
            {
                index.to_string()
            }
            MessageDetail::Plain => match message.kind {
                MessageKind::PreVote | MessageKind::RequestVote => {
                    format!("T{}", message.term.get())
                }
                MessageKind::TimeoutNow => self.now.clone(),
                _ => String::new(),
            },
            MessageDetail::Rejected | MessageDetail::Commit(_) => String::new(),
            MessageDetail::Entries(first, last) if first == last => first.to_string(),
            MessageDetail::Entries(first, last) => format!("{first}–{last}"),
            MessageDetail::Vote(granted) => self.yes_no[usize::from(!granted)].clone(),
            MessageDetail::Matched(index) => index.to_string(),
            MessageDetail::Chunk(nth) => nth.to_string(),
        }
    }
}

fn message_icon(message: &MessageFrame) -> &'static str {
    match (message.kind, message.detail) {
        (MessageKind::Snapshot, _) => "snapshot",
        (MessageKind::TimeoutNow, _) => "bolt",
        (MessageKind::TransferLeader, _) => "transfer",
        (MessageKind::ReadIndex, _) => "read",
        (_, MessageDetail::Vote(true) | MessageDetail::Matched(_)) => "check",
        (_, MessageDetail::Vote(false) | MessageDetail::Rejected) => "x",
        (MessageKind::PreVote | MessageKind::PreVoteResponse, _) => "vote",
        (MessageKind::RequestVote | MessageKind::RequestVoteResponse, _) => "vote",
        (MessageKind::Append | MessageKind::AppendResponse, _) => "append",
        (MessageKind::Heartbeat | MessageKind::HeartbeatResponse, _) => "heartbeat",
        (MessageKind::ReadIndexResponse, _) => "read",
        (MessageKind::Tombstone | MessageKind::ChunkRefused, _) => "x",
        (MessageKind::ChunkRequest | MessageKind::Chunk, _) => "snapshot",
        (MessageKind::HibernateRequest | MessageKind::HibernateResponse, _) => "pause",
        (MessageKind::WakeUp, _) => "bolt",
        (MessageKind::Merge, _) => "merge",
    }
}

/// The CSS class for the trail of a message of this kind.
const fn trail_css_class(kind: MessageKind) -> &'static str {
    match kind {
        MessageKind::PreVote
        | MessageKind::PreVoteResponse
        | MessageKind::RequestVote
        | MessageKind::RequestVoteResponse => "k-vote",
        MessageKind::Append | MessageKind::AppendResponse => "k-append",
        MessageKind::Heartbeat
        | MessageKind::HeartbeatResponse
        | MessageKind::HibernateRequest
        | MessageKind::HibernateResponse
        | MessageKind::WakeUp => "k-heartbeat",
        MessageKind::Snapshot
        | MessageKind::ChunkRequest
        | MessageKind::Chunk
        | MessageKind::ChunkRefused => "k-snapshot",
        MessageKind::TimeoutNow | MessageKind::TransferLeader => "k-transfer",
        MessageKind::ReadIndex | MessageKind::ReadIndexResponse => "k-read",
        MessageKind::Tombstone | MessageKind::Merge => "k-transfer",
    }
}

/// Whether the message belongs to a pre-vote, which does not start a new term.
const fn is_pre_vote(kind: MessageKind) -> bool {
    matches!(kind, MessageKind::PreVote | MessageKind::PreVoteResponse)
}

/// The CSS classes for a message, or for the line that flashes when the message is sent.
pub(super) fn css_classes(
    base: &str,
    message: &MessageFrame,
    labels: &Labels,
    lost: bool,
) -> String {
    let kind = trail_css_class(message.kind);
    let mut text = format!("{base} {kind} t{}", message.term.get() % 6);
    for (on, class) in [
        (message.kind.is_response(), " is-reply"),
        (is_pre_vote(message.kind), " is-pre"),
        (lost, " is-lost"),
        (message.duplicate, " is-duplicate"),
    ] {
        text.push_str(if on { class } else { "" });
    }
    if labels.is_other_region(message) {
        text.push_str(" is-other ");
        let all = labels.regions.iter().copied();
        text.push_str(region_class(all, message.region));
    }
    text
}

/// Creates an SVG element in `layer`.
pub(super) fn append_element(layer: &Element, name: &str) -> Option<Element> {
    let document = browser::document();
    let element = document.create_element_ns(Some(SVG_NAMESPACE), name).ok()?;
    layer.append_child(&element).ok()?;
    Some(element)
}

/// Creates the SVG elements of a message in `layer`. If `lost` holds a reason, the message is drawn
/// as lost.
pub(super) fn draw_message(
    layer: &Element,
    message: &MessageFrame,
    path: MessagePath,
    labels: &Labels,
    lost: Option<&str>,
) -> Option<DrawnMessage> {
    let group = append_element(layer, "g")?;
    set_attr(&group, "class", &css_classes("msg", message, labels, lost.is_some()));
    for (name, value) in [
        ("data-name", name(key(message))),
        ("data-message-id", message.id.to_string()),
        ("data-from", message.from.get().to_string()),
        ("data-to", message.to.get().to_string()),
        ("data-region", message.region.get().to_string()),
        ("data-kind", message.kind.name().to_owned()),
        ("data-term", message.term.get().to_string()),
        ("data-sent", message.sent.get().to_string()),
        ("data-due", message.due.get().to_string()),
        ("data-duplicate", message.duplicate.to_string()),
    ] {
        set_attr(&group, name, &value);
    }
    match lost {
        Some(reason) => {
            set_attr(&group, "data-testid", "lost");
            set_attr(&group, "data-reason", reason);
        }
        None => set_attr(&group, "data-testid", "message"),
    }
    let label = labels.label_for(message);
    let half = message_half_width(&label);
    if labels.is_other_region(message) {
        group.set_inner_html(DOT_SVG);
    } else {
        group.set_inner_html(&message_svg(message, path, &label, half, lost.is_some()));
    }
    let part = |selector: &str| group.query_selector(selector).ok().flatten();
    // Shorten the path at both ends so that the message does not overlap the stores' timer rings.
    // Its position remains linear in time.
    let clear = ((half + 5.0) / path.length).min(0.3);
    Some(DrawnMessage { trail: part(".grows"), pill: part(".carry")?, path, clear, group })
}

fn message_half_width(label: &str) -> f64 {
    match label.chars().map(|ch| if ch.is_ascii() { CHAR_WIDTH } else { 12.0 }).sum::<f64>() {
        0.0 => 11.0,
        width => (30.0 + width) / 2.0,
    }
}

/// The SVG arrowhead that points to the receiver. It is placed where the path crosses the outline
/// of the message.
fn arrowhead_svg(angle: f64, half: f64) -> String {
    let (along, across) = (angle.cos().abs(), angle.sin().abs());
    let edge = (half / along.max(1e-6)).min(11.0 / across.max(1e-6));
    let ahead = edge.min(half) + 8.0;
    let place = format!("rotate({}) translate({} 0)", px(angle.to_degrees()), px(ahead));
    format!(r#"<path class="nose" transform="{place}" d="M-4.5 -4.6L5.5 0L-4.5 4.6L-2 0Z"/>"#)
}

/// The SVG markup inside a message's `<g>` element. It needs no escaping, because labels contain
/// only numbers and built-in translations.
fn message_svg(
    message: &MessageFrame,
    path: MessagePath,
    label: &str,
    half: f64,
    lost: bool,
) -> String {
    let bare = label.is_empty();
    let half_height = if bare { 11.0 } else { 10.0 };
    let square = matches!(
        message.kind,
        MessageKind::PreVote | MessageKind::RequestVote | MessageKind::Snapshot
    );
    let radius = px(if square { 4.0 } else { half_height });
    let rect = |class: &str, dx: f64, dy: f64| {
        format!(
            r#"<rect class="{class}" x="{}" y="{}" width="{}" height="{}" rx="{radius}"/>"#,
            px(dx - half),
            px(dy - half_height),
            px(half * 2.0),
            px(half_height * 2.0),
        )
    };
    let icon_x = px(if bare { -6.0 } else { 7.0 - half });
    let (line, placed) = (path.svg_path_data(), path.transform());
    let mut text =
        format!(r#"<g transform="{placed}"><g class="grows"><path class="trail" d="{line}"/>"#);
    if message.kind == MessageKind::Snapshot {
        text.push_str(&format!(r#"<path class="hollow" d="{line}"/>"#));
    }
    text.push_str(r#"</g></g><g class="carry" data-testid="pill">"#);
    if !lost {
        text.push_str(&arrowhead_svg(path.angle, half));
    }
    if message.duplicate {
        text.push_str(&rect("pill2", 4.0, -4.0));
    }
    text.push_str(&rect("pill", 0.0, 0.0));
    text.push_str(&format!(
        r##"<use href="#i-{}" x="{icon_x}" y="-6" width="12" height="12"/>"##,
        message_icon(message),
    ));
    if !bare {
        text.push_str(&format!(r#"<text x="{}" y="4">{label}</text>"#, px(22.0 - half)));
    }
    if lost {
        text.push_str(&format!(
            r#"<g class="lostx" transform="translate({} {})">{CROSS_SVG}</g>"#,
            px(half),
            px(-half_height),
        ));
    }
    text.push_str("</g>");
    text
}
