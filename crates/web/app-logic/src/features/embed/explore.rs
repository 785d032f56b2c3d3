//! *Explore*: opens what an embed shows in a full page.

use protocol::link::encode_fragment;

use crate::{
    Page,
    features::share::view_suffix,
    run::{
        Content, LinkedMoves, Origin, Session, progress_fragment,
        url::{Address, is_script_link, lesson_position, time_value, url_param},
    },
};

/// The length of the longest URL that Chromium, Firefox and Safari all open, with a margin.
const MAX_URL_BYTES: usize = 500_000;

/// Where *Explore* leads.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct FullPage {
    /// The query and the fragment of what the embed has started from.
    pub url: String,
    pub shows: Shows,
}

/// Whether a [`FullPage`] shows what is on the screen. If not, it needs a link with the run.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Shows {
    Screen,
    /// The reader's work is in browser storage, which an embed on another site has to itself.
    ScreenOnSameSite,
    Start,
}

impl FullPage {
    #[must_use]
    pub fn new(page: &Page) -> Self {
        let session = &page.session;
        let (setup, address) = (&session.setup, full_address(session));
        let has_acted =
            session.challenge.moves > 0 || page.attempt.hints > 0 || session.storage.resumed;
        let plain = address.url(&address.named, address.settings);
        let at = if session.shows_figure() {
            session.time_parameter()
        } else {
            setup.options.at.map(time_value)
        };
        let at = url_param("at", at.as_deref());
        let url = match (&setup.content, &session.origin) {
            (_, Origin::Lesson { id, step }) => {
                let position = lesson_position(Some(*step), setup.options.path);
                return Self {
                    url: address.lesson_url(Some(id))
                        + &position
                        + &progress_fragment(&page.lessons.progress),
                    shows: Shows::Screen,
                };
            }
            // The URL has no content, or that has failed to load.
            (_, Origin::Cluster) => {
                address.url(&session.address.cluster, page.cluster().settings()) + "&take_over=1"
            }
            (Content::File(file), _) if session.is_challenge() => challenge_url(session, file),
            (Content::File(link), _) if is_script_link(link) => plain + &at + link,
            (Content::File(name) | Content::Scenario(name), _) => {
                plain + &url_param("scenario", Some(name)) + &at
            }
            (Content::Recording(url), _) => plain + &url_param("recording", Some(url)) + &at,
            (Content::Link(run), _) => plain + &at + &encode_fragment(run),
            _ => plain,
        };
        let is_file_challenge = matches!(setup.content, Content::File(_)) && session.is_challenge();
        let is_saved =
            session.is_cluster_persisted() || is_file_challenge && page.memory.unsaved.is_empty();
        let is_untouched = !has_acted && session.is_present();
        let is_new_cluster = session.origin == Origin::Cluster && session.is_running();
        let shows = if session.shows_figure()
            || session.frame().is_none()
            || is_untouched && (is_file_challenge || is_new_cluster)
        {
            Shows::Screen
        } else if is_saved && session.is_present() {
            Shows::ScreenOnSameSite
        } else {
            Shows::Start
        };
        Self { url, shows }
    }
}

/// The address of a full page that has none of the embed's restrictions.
fn full_address(session: &Session) -> Address {
    let Address { lang, theme, hooks, .. } = session.address;
    Address::of_full_page(lang, theme, hooks)
}

/// A challenge keeps its permissions, because they are part of its setup.
fn challenge_url(session: &Session, file: &str) -> String {
    let mut address = full_address(session);
    address.allowed.clone_from(&session.address.allowed);
    session.challenge_url(&address, file)
}

/// The URL of a full page that shows `run`, which ends at the moment on the embed's screen.
/// Returns `None` if the run is too long for a URL.
pub(crate) fn url_of_run(page: &Page, recording: Vec<u8>) -> Option<String> {
    let session = &page.session;
    let url = match &session.setup.content {
        Content::File(file) if session.is_challenge() && session.is_present() => {
            let moves = LinkedMoves {
                recording,
                count: session.challenge.moves,
                hints: page.attempt.hints,
            };
            challenge_url(session, file) + &moves.to_fragment()
        }
        _ => {
            let address = full_address(session);
            address.url(&address.named, address.settings)
                + &encode_fragment(&recording)
                + &view_suffix(page)
        }
    };
    (url.len() <= MAX_URL_BYTES).then_some(url)
}
