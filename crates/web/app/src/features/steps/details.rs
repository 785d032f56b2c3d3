//! The values of a step, and where the courses do the same job.

use app_logic::features::steps::{Counterpart, StepDetails};
use yew::prelude::*;

use crate::{
    features::{inspector::ChangedRows, lessons::RichText},
    hooks::use_translation,
};

#[derive(Properties, PartialEq)]
pub(super) struct DetailsProps {
    pub(super) details: StepDetails,
}

#[function_component]
pub(super) fn Details(DetailsProps { details }: &DetailsProps) -> Html {
    let t = use_translation();
    html! {
        <>
            if let Some(note) = &details.note {
                <p class="step__note">{ t.translate(note) }</p>
            }
            if !details.fields.is_empty() {
                <dl class="step__fields mono" data-testid="step-fields">
                    for (name, value) in &details.fields {
                        <div><dt>{ *name }</dt>{ " " }<dd>{ t.format_arg(value) }</dd></div>
                    }
                </dl>
            }
            if !details.rows.is_empty() {
                <ChangedRows rows={details.rows.clone()} />
            }
            if details.omitted_rows > 0 {
                <p>{ t.tr("steps-more-rows", [("count", details.omitted_rows.into())]) }</p>
            }
            if details.shows_cycle {
                <p class="muted"><RichText text={t.t("steps-cycle")} /></p>
            }
        </>
    }
}

#[derive(Properties, PartialEq)]
pub(super) struct InTheCourseProps {
    pub(super) counterpart: Counterpart,
}

#[function_component]
pub(super) fn InTheCourse(&InTheCourseProps { counterpart }: &InTheCourseProps) -> Html {
    let t = use_translation();
    let course = ("course", counterpart.course.into());
    let in_course = match counterpart.function {
        Some(function) => t.tr("steps-in-course", [course, ("function", function.into())]),
        None => t.tr("steps-not-in-course", [course]),
    };
    html! {
        <p class="step__course" data-testid="step-course">
            <RichText text={in_course} /><br />
            <RichText text={t.tr("steps-in-source", [("file", counterpart.source.into())])} />
        </p>
    }
}
