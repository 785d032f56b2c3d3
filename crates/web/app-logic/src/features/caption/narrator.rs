//! Chooses the most important thing to say about the displayed frame.

use frames::{Frame, OperationState, WhyTopic, action::Action};
use types::time::VirtualTime;

use super::{
    Caption, Offer, Tone,
    leadership::{Leadership, Quorum, describe_candidate, describe_later_term},
    region_event::{self, EVENT_DURATION_US},
    report::{Progress, Report},
    scenario, store_message,
    write::Write,
};
use crate::{
    Model,
    features::{checks::verdicts::invariant_key, operations::recovery::outage_text, steps},
    text::{
        Message,
        format::join_stores,
        variants::{describe_action, describe_page_notice},
    },
};

impl Caption {
    /// Describes the displayed frame, and the result of the user's latest action.
    #[must_use]
    pub fn narrate(model: &Model) -> Self {
        let Some(frame) = model.session.frame.as_deref() else {
            return Self::new(Message::new("caption-starting"));
        };
        if let Some(violation) =
            model.session.pausing_violation().filter(|_| !model.bugs.is_guessing(&model.session))
        {
            let name = Message::new(invariant_key(violation.invariant));
            return Self {
                tone: Tone::Danger,
                offer: Some(Offer::Violation),
                ..Self::new(Message::new("banner-stopped").with("name", name))
                    .detail(Message::new("banner-stopped-more"))
            };
        }

        if let Some(step) = model.steps.shown_step(&model.session) {
            return Self::new(steps::title(step)).details(steps::describe_step(step).note);
        }

        let narrator = Narrator {
            model,
            frame,
            leadership: Leadership::new(frame),
            report: model
                .caption
                .shown_report(&model.session)
                .filter(|report| report.is_shown_by_frame()),
        };
        let mut caption = narrator.narrate();
        let authored = scenario::authored_text(model);
        if !authored.is_empty() {
            if !caption.has_report {
                // The author knows which of the script's events matter.
                caption = Caption { details: Vec::new(), ..narrator.describe_status(None) };
            }
            caption.details.extend(authored);
        }
        narrator.add_outage(caption)
    }
}

#[derive(Debug)]
struct Narrator<'a> {
    model: &'a Model,
    frame: &'a Frame,
    leadership: Leadership<'a>,
    report: Option<&'a Report>,
}

impl Narrator<'_> {
    fn narrate(&self) -> Caption {
        let since = self
            .model
            .caption
            .shown_report(&self.model.session)
            .map_or(VirtualTime::ZERO, Report::last_followed);
        let feed = &self.model.session.history.feed;
        let event = region_event::describe_latest(feed, self.frame, since)
            .or_else(|| region_event::describe_scheduler(self.frame, since));
        let report = self.report.filter(|report| event.is_none() && self.is_current(report));

        let caption = report
            .and_then(|report| self.describe_failure(report))
            .or_else(|| self.describe_transition(report))
            .or_else(|| self.describe_write(report))
            .or_else(|| self.describe_action(report?))
            .or_else(|| self.leadership.leader().and(event))
            .or_else(|| self.describe_workload())
            .unwrap_or_else(|| self.describe_status(None));
        Caption { has_report: report.is_some(), ..caption }
    }

    /// Whether the report is still the latest news.
    fn is_current(&self, report: &Report) -> bool {
        let (Progress::Final, Some(after)) = (report.progress, &report.after) else {
            return true;
        };
        let is_old = self.frame.now.since(after.now) > EVENT_DURATION_US;
        let term = |leadership: Leadership<'_>| leadership.leader().map(|leader| leader.term);
        let has_other_leader = after.region.id == self.frame.region.id
            && after.now < self.frame.now
            && term(Leadership::new(after)) != term(self.leadership);
        !(has_other_leader || is_old && self.frame.load.running.is_some())
    }

    fn describe_failure(&self, report: &Report) -> Option<Caption> {
        let mut sentences = describe_page_notice(report.failure.as_ref()?).into_iter();
        let reason = sentences.next_back()?;
        let caption =
            Caption::new(Message::new("caption-failed")).detail(reason).details(sentences);
        let status = self.leadership.leader().is_none().then(|| self.status_title());
        Some(caption.details(status).warning())
    }

    /// Describes a merge or a joint configuration that is in progress.
    fn describe_transition(&self, report: Option<&Report>) -> Option<Caption> {
        self.leadership.leader()?;
        let shown = self.model.cluster().reported_region()?;
        let about = |key| Message::new(key).with("region", shown.region.id.to_string());
        let caption = if shown.is_frozen {
            let target = self.model.cluster().adjacent_region(true)?;
            Caption::new(about("caption-frozen").with("target", target.to_string()))
                .detail(Message::new("caption-prepare-entry"))
        } else {
            let joint = shown.joint.as_ref()?;
            let rule = Message::new("caption-joint-rule")
                .with("old", join_stores(&joint.old, ", "))
                .with("new", join_stores(&joint.new, ", "));
            Caption::new(Message::new("caption-joint")).detail(rule)
        };
        let fault = report.filter(|report| !report.is_admin());
        Some(caption.details(fault.map(Report::describe_title)))
    }

    fn describe_write(&self, report: Option<&Report>) -> Option<Caption> {
        let write = Write::latest(self.frame)?;
        let is_latest = match self.report {
            Some(_) if report.is_some_and(Report::is_write) => true,
            Some(report) if write.operation.submitted <= report.last_followed() => false,
            // A script or a host page sent the write.
            _ => match write.operation.state {
                OperationState::Open => true,
                OperationState::Done { at, .. } => self.frame.now.since(at) < EVENT_DURATION_US / 4,
                _ => false,
            },
        };
        let is_news = is_latest && (write.is_open() || self.leadership.leader().is_some());
        write.describe(self.leadership).filter(|_| is_news)
    }

    fn describe_action(&self, report: &Report) -> Option<Caption> {
        if report.is_write() {
            return None;
        }
        let request = |key| Message::new(key).with("what", describe_action(&report.action));
        if self.model.session.past.is_some()
            && Some(self.frame.now) < Some(report.end).max(report.at)
        {
            return Some(self.describe_status(None).lead_with(request("caption-replay")));
        }
        if report.progress == Progress::Accepted {
            let title =
                if self.model.session.is_running() { "caption-pending" } else { "caption-paused" };
            let status = self.leadership.leader().is_none().then(|| self.status_title());
            let caption = Caption::new(Message::new(title)).detail(request("caption-action"));
            return Some(caption.details(status));
        }
        if matches!(report.action, Action::Workload(Some(_))) {
            return None;
        }
        Some(self.describe_status(Some(report)).details(report.describe_lost_commit(self.frame)))
    }

    /// Describes the leadership, together with the result of `report`. Whichever matters more
    /// comes first.
    fn describe_status(&self, report: Option<&Report>) -> Caption {
        let cause = report.map(Report::describe_title);
        let other_leaders = self.leadership.describe_other_leaders(self.frame);
        let waiting = Write::latest(self.frame).and_then(Write::describe_waiting);

        let Some(leader) = self.leadership.leader() else {
            let mut caption = self.leadership.describe(self.frame);
            if let Leadership::Waiting = self.leadership {
                caption.details.splice(0..0, cause);
            } else {
                caption.details.extend(cause);
            }
            return self.name_region(caption.details(other_leaders).details(waiting));
        };

        let quorum = Quorum::new(self.frame, leader);
        let running = quorum
            .describe_running(self.frame)
            .filter(|_| self.frame.cut.is_empty())
            .map(|running| [running, Message::new("caption-still-quorum")])
            .into_iter()
            .flatten();
        let Some((report, cause)) = report.zip(cause) else {
            let mut caption = self.leadership.describe(self.frame);
            caption.details.splice(1..1, other_leaders.into_iter().chain(running));
            return self.name_region(caption);
        };

        let about_leader = |key| store_message(key, leader.id).with("term", leader.term.get());
        let is_new = report
            .before
            .regions
            .iter()
            .find(|entry| entry.region.id == self.frame.region.id)
            .is_some_and(|before| before.term < leader.term);
        if is_new && !report.changes_regions() {
            let caption = Caption::new(about_leader("caption-new-leader"))
                .details(other_leaders)
                .detail(cause)
                .details(running)
                .details(report.describe_consequences())
                .details(waiting)
                .why(WhyTopic::Role(leader.id));
            return self.name_region(caption);
        }

        if let Some(candidate) = report.candidate_in(self.frame) {
            return describe_candidate(self.frame, candidate);
        }
        let caption = Caption::new(cause).details(report.describe_consequences());
        if report.is_admin() {
            return caption;
        }
        caption
            .detail(about_leader("caption-same-leader"))
            .details(describe_later_term(self.frame, leader))
            .details(other_leaders)
            .details(running)
            .details(waiting)
    }

    fn describe_workload(&self) -> Option<Caption> {
        let workload = self.frame.load.running?;
        let leader = self.leadership.leader()?;
        let rate = workload.per_second as usize;
        let caption = Caption::new(store_message("caption-workload", leader.id))
            .details(self.leadership.describe_other_leaders(self.frame))
            .detail(Message::new("caption-workload-rate").with("rate", rate));
        Some(self.name_region(caption))
    }

    fn status_title(&self) -> Message {
        self.name_region(self.leadership.describe(self.frame)).title
    }

    /// Prefixes the title with the shown region, once there are several.
    fn name_region(&self, caption: Caption) -> Caption {
        if self.frame.regions.len() < 2 {
            return caption;
        }
        let title = Message::new("caption-in-region")
            .with("region", self.frame.region.id.to_string())
            .with("title", caption.title);
        Caption { title, ..caption }
    }

    /// Explains a lost quorum of any region, and offers to recover it.
    fn add_outage(&self, caption: Caption) -> Caption {
        let sentences = outage_text(&self.model.session);
        let Some(outage) = self.model.cluster().outage().filter(|_| !sentences.is_empty()) else {
            return caption;
        };
        let is_in_title = outage.region == self.frame.region.id
            && matches!(self.leadership, Leadership::NoQuorum)
            && !outage.is_permanent;
        let caption = caption.details(sentences.into_iter().skip(is_in_title.into())).warning();
        Caption { offer: Some(Offer::Recovery), ..caption }
    }
}
