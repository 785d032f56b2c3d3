//! The values of a step, and where the courses do the same job.

use app_logic::{
    features::steps::{Counterpart, StepDetails, StoreContents},
    text::Arg,
};
use i18n::{key, message};
use ui::RichText;
use yew::prelude::*;

use crate::{features::inspector::ChangedRows, hooks::use_translation};

#[derive(Properties, PartialEq)]
pub(super) struct DetailsProps {
    pub(super) details: StepDetails,
}

#[component]
pub(super) fn Details(DetailsProps { details }: &DetailsProps) -> Html {
    let t = use_translation();
    html! {
        <>
            if let Some(note) = &details.note {
                <p class="step__note">{ t.translate(note) }</p>
            }
            if !details.fields.is_empty() {
                <Fields fields={details.fields.clone()} />
            }
            if !details.rows.is_empty() {
                <ChangedRows rows={details.rows.clone()} />
            }
            if details.omitted_rows > 0 {
                <p>{ t.t(message!("steps-more-rows", count = details.omitted_rows)) }</p>
            }
            if let Some(contents) = &details.contents {
                <MemoryAndDisk contents={contents.clone()} />
            }
        </>
    }
}

#[derive(Properties, PartialEq)]
struct FieldsProps {
    fields: Vec<(&'static str, Arg)>,
}

#[component]
fn Fields(FieldsProps { fields }: &FieldsProps) -> Html {
    let t = use_translation();
    html! {
        <dl class="step__fields mono" data-testid="step-fields">
            for (name, value) in fields {
                <div><dt>{ *name }</dt>{ " " }<dd>{ t.format_arg(value) }</dd></div>
            }
        </dl>
    }
}

#[derive(Properties, PartialEq)]
pub(super) struct MemoryAndDiskProps {
    pub(super) contents: StoreContents,
}

/// A store's memory and disk as two boxes. A restart shows only the disk that it reads.
#[component]
pub(super) fn MemoryAndDisk(MemoryAndDiskProps { contents }: &MemoryAndDiskProps) -> Html {
    let t = use_translation();
    html! {
        <div class="store-boxes">
            if let Some(lost) = &contents.lost {
                <div class="store-box store-box--emptied" data-testid="step-memory">
                    <p class="store-box__name">
                        <b>{ t.t(key!("steps-memory")) }</b>{ " " }
                        { t.t(key!("steps-memory-emptied")) }
                    </p>
                    if !lost.is_empty() {
                        <del><Fields fields={lost.clone()} /></del>
                    }
                </div>
            }
            <div class="store-box" data-testid="step-disk">
                <p class="store-box__name">
                    <b>{ t.t(key!("steps-disk")) }</b>{ " " }{ t.t(key!("steps-disk-kept")) }
                </p>
                if contents.disk.is_empty() {
                    <p class="muted">{ t.t(key!("steps-disk-no-rows")) }</p>
                } else {
                    <ChangedRows rows={contents.disk.clone()} />
                }
            </div>
        </div>
    }
}

#[derive(Properties, PartialEq)]
pub(super) struct InTheCourseProps {
    pub(super) counterpart: Counterpart,
}

#[component]
pub(super) fn InTheCourse(InTheCourseProps { counterpart }: &InTheCourseProps) -> Html {
    let t = use_translation();
    let course = counterpart.course;
    let in_course = match counterpart.function {
        Some(function) => t.t(message!("steps-in-course", course, function)),
        None => t.t(message!("steps-not-in-course", course)),
    };
    html! {
        <p class="step__course" data-testid="step-course">
            <RichText text={in_course} /><br />
            if let Some(difference) = &counterpart.difference {
                { difference }<br />
            }
            <RichText text={t.t(message!("steps-in-source", file = counterpart.source))} />
        </p>
    }
}
