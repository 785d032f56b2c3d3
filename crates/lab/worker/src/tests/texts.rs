//! Finds leftover texts. Misspelled keys are found by `key!` and `message!`.

use i18n::{Lang, Locale};

#[test]
fn every_text_of_the_page_is_used() {
    let sources: String = glob::glob("../*/src/**/[!.]*.rs")
        .expect("the pattern is valid")
        .flatten()
        .map(|path| std::fs::read_to_string(path).expect("a readable file"))
        .collect();
    let texts = Locale::parse(Lang::En, include_str!("../../../locales/page.en.ftl"));
    let unused: Vec<_> =
        texts.keys().filter(|key| !sources.contains(&format!("{key:?}"))).collect();
    assert_eq!(unused, Vec::<&str>::new());
}
