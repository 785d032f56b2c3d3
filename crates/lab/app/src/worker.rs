//! The connection to the worker that runs the search.

use std::{cell::RefCell, rc::Rc};

use i18n::message;
use lab_protocol::{
    Command, FromLab, ToLab,
    view::{FileStatus, Page, View},
};
use ui::{browser, files, storage};
use web_sys::File;
use yew::prelude::*;

/// The key of the chosen tests in local storage.
const CHOICES_KEY: &str = "lab-choices";

type Client = port::Client<ToLab, FromLab>;

/// A handle to the worker. The first request starts it, and so does the first one after a failure.
#[derive(Clone)]
pub(crate) struct Worker {
    client: Rc<RefCell<Option<Client>>>,
    view: UseStateSetter<View>,
}

impl Worker {
    /// Passes each of the worker's views to `view`.
    pub(crate) fn new(view: UseStateSetter<View>) -> Self {
        let worker = Self { client: Rc::default(), view };
        if !kit_link().is_empty() {
            worker.client.replace(Some(worker.start()));
        }
        worker
    }

    /// A callback that sends `command`.
    pub(crate) fn on<E>(&self, command: Command) -> Callback<E> {
        let worker = self.clone();
        Callback::from(move |_| worker.send(command))
    }

    pub(crate) fn send(&self, command: Command) {
        self.client.borrow_mut().get_or_insert_with(|| self.start()).send(&ToLab::Command(command));
    }

    /// Opens a student's program or a saved run.
    pub(crate) fn open(&self, file: &File) {
        self.client.borrow_mut().get_or_insert_with(|| self.start()).send_value(file);
    }

    fn start(&self) -> Client {
        let worker = self.clone();
        let client = Client::new(port::spawn("search"), move |reply| worker.receive(reply));
        let choices = storage::load(CHOICES_KEY).unwrap_or_default();
        client.send(&ToLab::Restore { kit_link: kit_link(), choices });
        client
    }

    fn receive(&self, reply: Result<FromLab, port::Error>) {
        match reply {
            Ok(FromLab::View(view)) => self.view.set(*view),
            Ok(FromLab::Remember(choices)) => storage::save(CHOICES_KEY, &choices),
            Ok(FromLab::Save { name, bytes }) => {
                if let Err(error) = files::download_bytes(&name, &bytes) {
                    browser::warn(&port::Error::from(error).to_string());
                }
            }
            Err(error) => {
                self.client.take();
                let advice = message!("worker-failed-more", reason = error.to_string());
                let failure = FileStatus::Failed(message!("worker-failed").into(), advice.into());
                self.view.set(View { file: Some(failure), page: Page::Start });
            }
        }
    }
}

impl PartialEq for Worker {
    fn eq(&self, other: &Self) -> bool {
        Rc::ptr_eq(&self.client, &other.client)
    }
}

/// The fragment of the page's URL, which has a port and a token if the kit has opened the page.
fn kit_link() -> String {
    browser::window().location().hash().unwrap_or_default()
}

#[hook]
pub(crate) fn use_worker() -> Worker {
    use_context().expect("the component is inside `App`")
}
