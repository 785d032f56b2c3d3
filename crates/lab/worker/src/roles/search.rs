//! The worker behind *Run your own Raft*. It opens files, runs the search in child workers, and
//! sends the page a view after each change of the [`State`].

use std::cell::RefCell;

use gloo_timers::callback::Timeout;
use js_sys::{Date, Promise, Reflect, Uint8Array};
use lab::{KitLink, RUN_MAGIC, Refusal, SavedRun, kit_for_page};
use lab_protocol::{FromLab, ToLab};
use wasm_bindgen::{JsCast, prelude::wasm_bindgen};
use wasm_bindgen_futures::spawn_local;
use web_sys::{Blob, RequestInit, Response};

use super::kit;
use super::pool::{Event as PoolEvent, Pool};
use crate::{
    Effect, Event, File, Kit, State,
    update::{EXAMPLE_FILE, KIT_FILE, MAX_FILE_MEGABYTES},
    view,
};

const PAGE_PORT: port::Server<ToLab, FromLab> = port::Server::NEW;
/// Minimum time between two progress updates, in wall-clock milliseconds.
const PROGRESS_INTERVAL_MS: u32 = 250;

#[wasm_bindgen]
extern "C" {
    /// Resolves to a file of this build (`www/worker.js`).
    #[wasm_bindgen(js_name = loadAsset)]
    fn load_asset(name: &str) -> Promise;
}

thread_local! {
    static WORKER: RefCell<Worker> = RefCell::default();
}

#[derive(Default)]
struct Worker {
    state: State,
    /// The ID of the latest request to open a program or a run. Older requests are ignored.
    load: u32,
    /// The worker pool for a program that is still being validated.
    opening: Option<Pool>,
    /// The worker pool of the current build, and the ID of the request that created it.
    pool: Option<(Pool, u32)>,
    is_progress_due: bool,
}

pub(crate) fn run() {
    port::listen(|data| {
        WORKER.with_borrow_mut(|worker| {
            if let Some(file) = data.dyn_ref::<Blob>() {
                worker.open_file(file);
            } else {
                worker.handle_request(PAGE_PORT.decode(data)?);
            }
            Ok(())
        })
    });
}

/// Awaits the `arrayBuffer()` of a response or a file. Returns no bytes on error, which is later
/// reported as an invalid file.
async fn read_body(buffer: Promise) -> Vec<u8> {
    buffer.await.map_or_else(|_| Vec::new(), |buffer| Uint8Array::new(&buffer).to_vec())
}

/// Returns the body of a response, or `None` if the request fails or the body is empty.
pub(super) async fn download(url: &str, options: &RequestInit) -> Option<Vec<u8>> {
    let response = port::global_scope().fetch_with_str_and_init(url, options).await.ok()?;
    let response: Response = response.unchecked_into();
    let bytes = read_body(response.array_buffer().ok()?).await;
    (response.ok() && !bytes.is_empty()).then_some(bytes)
}

async fn read_asset(name: &str) -> Vec<u8> {
    match load_asset(name).await {
        Ok(blob) => read_body(blob.unchecked_ref::<Blob>().array_buffer()).await,
        Err(_) => Vec::new(),
    }
}

/// The kit is not an asset, because `raftkit.go -watch` adapts it when it serves the site.
async fn fetch_kit() {
    let site = Reflect::get(&js_sys::global(), &"siteUrl".into()).unwrap_or_default();
    let site = site.as_string().unwrap_or_default();
    let file = download(&format!("{site}{KIT_FILE}"), &RequestInit::new()).await;
    let kit = kit_for_page(&file.unwrap_or_default(), &site);
    WORKER.with_borrow_mut(|worker| worker.handle(Event::KitFetched(kit)));
}

impl Worker {
    fn handle_request(&mut self, request: ToLab) {
        match request {
            ToLab::Command(command) => self.handle(Event::Command(command)),
            ToLab::Restore { kit_link, choices } => {
                self.state.update(Event::Restored(choices));
                if let Some(link) = KitLink::parse(&kit_link) {
                    spawn_local(kit::follow(link, |kit, program| {
                        WORKER.with_borrow_mut(|worker| worker.on_kit_changed(kit, program));
                    }));
                }
            }
        }
    }

    fn on_kit_changed(&mut self, kit: Kit, program: Option<(File, Vec<u8>)>) {
        if let Some((file, bytes)) = program {
            self.cancel_load();
            self.handle(Event::Chosen(file));
            self.open_program(&bytes);
        }
        self.handle(Event::Kit(kit));
    }

    fn handle(&mut self, event: Event) {
        if let Some(effect) = self.state.update(event) {
            self.perform(effect);
        }
        PAGE_PORT.send(&FromLab::View(Box::new(view(&self.state))));
    }

    fn perform(&mut self, effect: Effect) {
        match (effect, &self.pool) {
            (Effect::FetchExample, _) => self.start_load(read_asset(EXAMPLE_FILE), Self::open_run),
            (Effect::FetchKit, _) => spawn_local(fetch_kit()),
            (Effect::Save { name, bytes }, _) => PAGE_PORT.send(&FromLab::Save { name, bytes }),
            (Effect::Select(choices), Some((pool, _))) => {
                PAGE_PORT.send(&FromLab::Remember(choices));
                pool.select(self.state.skipped_tests());
            }
            (Effect::Stop, Some((pool, _))) => pool.stop(),
            (Effect::Resume(more), Some((pool, _))) => pool.resume(more),
            (Effect::Rerun(schedule), Some((pool, _))) => pool.rerun_schedule(schedule),
            (_, None) => {}
        }
    }

    fn cancel_load(&mut self) {
        self.load += 1;
        self.opening = None;
    }

    /// Starts a new load and cancels the previous one. Calls `then` when `bytes` resolves, unless
    /// this load has been canceled in the meantime.
    fn start_load(
        &mut self,
        bytes: impl Future<Output = Vec<u8>> + 'static,
        then: impl FnOnce(&mut Self, Vec<u8>) + 'static,
    ) {
        self.cancel_load();
        let load = self.load;
        spawn_local(async move {
            let bytes = bytes.await;
            WORKER.with_borrow_mut(|worker| {
                if worker.load == load {
                    then(worker, bytes);
                }
            });
        });
    }

    fn open_run(&mut self, bytes: Vec<u8>) {
        let run = SavedRun::read(&bytes).map(Box::new);
        // A trace can take tens of megabytes.
        drop(bytes);
        self.handle(Event::Read(run));
    }

    /// Opens a file as a saved run if it starts with the magic number, and otherwise as a program.
    fn open_file(&mut self, file: &Blob) {
        let get = |name: &str| Reflect::get(file, &name.into()).unwrap_or_default();
        let name = get("name").as_string().unwrap_or_default();
        let time = Date::new(&get("lastModified"));
        let time = format!("{:02}:{:02}", time.get_hours(), time.get_minutes());
        self.handle(Event::Chosen(File { name, time }));
        if file.size() > f64::from(MAX_FILE_MEGABYTES) * 1e6 {
            self.cancel_load();
            return self.handle(Event::Refused(Refusal::TooLarge));
        }
        self.start_load(read_body(file.array_buffer()), |worker, bytes| {
            if bytes.starts_with(RUN_MAGIC) {
                worker.open_run(bytes);
            } else {
                worker.open_program(&bytes);
            }
        });
    }

    fn open_program(&mut self, bytes: &[u8]) {
        let load = self.load;
        // Defer each event, because the pool may emit it while `WORKER` is already borrowed.
        let emit = move |event| {
            spawn_local(async move {
                WORKER.with_borrow_mut(|worker| worker.on_pool_event(load, event));
            });
        };
        let earlier = self.pool.as_ref().map(|(pool, _)| pool);
        self.opening = Some(Pool::open(bytes, earlier, emit));
    }

    fn on_pool_event(&mut self, load: u32, event: PoolEvent) {
        let is_shown = self.pool.as_ref().is_some_and(|(_, pool_load)| *pool_load == load);
        if load != self.load && !is_shown {
            return;
        }
        match event {
            PoolEvent::Opened(program) => {
                if let Some(pool) = self.opening.take() {
                    self.handle(Event::Opened(program));
                    pool.select(self.state.skipped_tests());
                    self.pool = Some((pool, load));
                    self.report_progress();
                }
            }
            PoolEvent::Refused(_) if is_shown => {}
            PoolEvent::Refused(refusal) => {
                self.cancel_load();
                self.handle(Event::Refused(refusal));
            }
            PoolEvent::NoWorker(error) => {
                self.cancel_load();
                self.handle(Event::NoWorker(error));
            }
            PoolEvent::Shown(result) => {
                self.handle(Event::Ran(result));
                // This may have been the pool's last run.
                self.report_progress();
            }
            PoolEvent::Progress => {
                if !self.is_progress_due {
                    self.is_progress_due = true;
                    let report = || WORKER.with_borrow_mut(Self::report_progress);
                    Timeout::new(PROGRESS_INTERVAL_MS, report).forget();
                }
            }
        }
    }

    fn report_progress(&mut self) {
        self.is_progress_due = false;
        let search = self.pool.as_ref().map(|(pool, _)| pool.search_status());
        self.handle(Event::Searched(search.unwrap_or_default()));
    }
}
