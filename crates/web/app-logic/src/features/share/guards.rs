//! Tests of what a link and its HTML leave out or escape, and of waiting for a figure.

use protocol::ToConductor;
use types::id::StoreId;

use super::{ShareMsg, SharedMoment, is_making_figure, view_suffix};
use crate::{
    Msg,
    fixtures::{frame, frame_with_data},
    testing::{dispatch, open_page_at_url, sent},
};

#[test]
fn every_text_in_the_html_is_escaped() {
    const TEXT: &str = r#"X&<"X"#;
    let moment = SharedMoment::Recording(format!("#run={TEXT}"));
    for html in [moment.element_html(TEXT, TEXT), moment.iframe_html(TEXT, TEXT)] {
        let escaped = html.matches("X&amp;&lt;&quot;X").count();
        assert!(escaped >= 6 && html.matches('X').count() == 2 * escaped, "{html}");
    }
}

#[test]
fn run_has_no_link_until_it_is_encoded() {
    assert_eq!(SharedMoment::new(&open_page_at_url("", frame(1_000))), None);
}

#[test]
fn link_leaves_out_the_only_region_and_its_leader() {
    let model = open_page_at_url("", frame_with_data(&[], &[]));
    assert_eq!(model.session.selected(), Some(StoreId::new(1)));
    assert_eq!(view_suffix(&model), "");
}

#[test]
fn figure_is_made_once_and_closing_the_dialog_stops_it() {
    let mut model = open_page_at_url("", frame(1_000));
    dispatch(&mut model, ShareMsg::CreateLink);
    assert_eq!(sent(&dispatch(&mut model, ShareMsg::CreateFigure)).len(), 1);
    assert_eq!(sent(&dispatch(&mut model, ShareMsg::CreateFigure)), []);
    assert!(is_making_figure(&model));
    assert!(sent(&dispatch(&mut model, Msg::Close)).contains(&ToConductor::EndReplay));
    assert!(!is_making_figure(&model));
}
