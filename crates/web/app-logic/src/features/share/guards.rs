//! Tests of what a link and its HTML leave out or escape.

use types::id::StoreId;

use super::{SharedMoment, view_suffix};
use crate::{
    fixtures::{frame, frame_with_data},
    testing::open_page_at_url,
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
