//! The symptoms that match the query.

use std::rc::Rc;

use app_logic::features::finder::FinderMsg;
use i18n::{key, message};
use symptoms::{Answer, Found};
use ui::{Button, Icon, RichText};
use yew::prelude::*;

use super::cause::CauseItem;
use crate::hooks::{use_dispatch, use_selector, use_translation};

#[derive(Properties, PartialEq)]
pub(super) struct SymptomsProps {
    pub(super) answer: Rc<Answer>,
    /// Whether to list the symptoms that print an error line, or the others.
    pub(super) have_error_line: bool,
}

#[component]
pub(super) fn Symptoms(props: &SymptomsProps) -> Html {
    let t = use_translation();
    let expanded = *use_selector(|page| page.finder.symptom);
    let items: Vec<_> = props
        .answer
        .found
        .iter()
        .enumerate()
        .filter(|(_, symptom)| symptom.line.is_empty() != props.have_error_line)
        .map(|(position, symptom)| {
            let is_expanded = expanded == Some(position);
            html! { <SymptomItem symptom={symptom.clone()} {position} {is_expanded} /> }
        })
        .collect();
    html! {
        if !items.is_empty() {
            <h3 class="finder__heading">
                { t.t(if props.have_error_line {
                    key!("finder-lines")
                } else {
                    key!("finder-behaviors")
                }) }
            </h3>
            <ul class="finder__symptoms">{ for items }</ul>
        }
    }
}

#[derive(Properties, PartialEq)]
struct SymptomItemProps {
    symptom: Found,
    position: usize,
    is_expanded: bool,
}

#[component]
fn SymptomItem(SymptomItemProps { symptom, position, is_expanded }: &SymptomItemProps) -> Html {
    let dispatch = use_dispatch();
    let line = symptom.line.iter().map(|piece| {
        html! {
            if piece.is_marked && symptom.is_pasted {
                <mark class="symptom__match">{ &piece.text }</mark>
            } else {
                { &piece.text }
            }
        }
    });
    html! {
        <li class="symptom">
            <button type="button" class="finder__disclosure symptom__summary"
                data-testid="finder-symptom" data-symptom={symptom.id.clone()}
                aria-expanded={is_expanded.to_string()}
                onclick={dispatch.on(FinderMsg::Symptom((!is_expanded).then_some(*position)))}>
                <Icon class="finder__chevron" name="chevron" />
                <span>
                    if !symptom.line.is_empty() {
                        <samp class="symptom__line">{ for line }</samp>
                    }
                    <RichText text={symptom.meaning.clone()} />
                </span>
            </button>
            if *is_expanded {
                <Checklist symptom={symptom.clone()} />
            }
        </li>
    }
}

#[derive(Properties, PartialEq)]
struct ChecklistProps {
    symptom: Found,
}

#[component]
fn Checklist(ChecklistProps { symptom }: &ChecklistProps) -> Html {
    let t = use_translation();
    let dispatch = use_dispatch();
    let has_quiz = *use_selector(|page| {
        page.finder.demonstrable_causes().len() > 1 && !page.session.setup.embed
    });
    let is_cluster_open = *use_selector(|page| page.session.is_open());
    let has_alternatives = symptom.causes.len() > 1;
    html! {
        <div class="symptom__causes" data-testid="finder-found" data-symptom={symptom.id.clone()}>
            <h4>{ t.t(key!("finder-causes")) }</h4>
            <p class="muted">{ t.t(key!("finder-causes-note")) }</p>
            if !symptom.ordered_for.is_empty() {
                <p>{ t.t(message!("finder-ordered", test = symptom.ordered_for.clone())) }</p>
            }
            if has_alternatives && !symptom.ask.is_empty() {
                <p>
                    <b>{ t.t(key!("finder-ask")) }</b>{ " " }<RichText text={symptom.ask.clone()} />
                </p>
            }
            <ul>
                { for symptom.causes.iter().enumerate().map(|(position, cause)| html! {
                    <CauseItem cause={Rc::new(cause.clone())} {position} {has_alternatives} />
                }) }
            </ul>
            <div class="finder__buttons">
                if has_quiz {
                    <Button small=true test_id="finder-guess" disabled={!is_cluster_open}
                        onclick={dispatch.on(FinderMsg::Guess)}>
                        { t.t(key!("finder-guess")) }
                    </Button>
                }
                if !symptom.seen_in.is_empty() {
                    <code class="muted">{ &symptom.seen_in }</code>
                }
            </div>
        </div>
    }
}
