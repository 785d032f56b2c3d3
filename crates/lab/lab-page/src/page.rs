//! The component: it holds the state and the workers, and renders.

use std::rc::Rc;

use app::platform::browser;
use app_logic::{i18n::Locale, state::appearance::Lang, update::Effect as BrowserEffect};
use js_sys::{Array, Date, Function, Reflect, Uint8Array};
use lab::{
    RUN_MAGIC, SavedRun,
    pool::{Event as PoolEvent, Pool},
};
use port::memory;
use protocol::watched::FromOwnRaft;
use types::codec;
use wasm_bindgen::{JsCast, JsValue, closure::Closure};
use web_sys::{Blob, Element, HtmlElement};
use yew::{html::Scope, prelude::*};

use crate::{
    lesson,
    state::{File, Search, State, View},
    stores::StoreMsg,
    update::{Effect, Event, Msg, Stage},
    view::{self, ViewContext},
};

/// `www/own-raft.open.js` shares this object with the page: `root` is the element to fill. The page
/// adds `open(files)` and `translate(language)`.
const PORT: &str = "ownRaft";
/// The page reads the results at most so often, in real milliseconds.
const LOOK_MS: i32 = 250;

/// An event of the component.
pub enum PageMsg {
    /// The user opens the page. A list has files, or the bytes of the run in a log. `true` asks for
    /// the lesson.
    Open(JsValue),
    /// The playground has another language.
    Translate(String),
    /// The texts of a language have arrived; `None` if that failed.
    Texts(Lang, Option<String>),
    /// The playground's stage shows this.
    OnStage(Stage),
    /// A result of the load with this number.
    Loaded(u32, Loaded),
    /// The user's servers have told this: all lines, or only new ones.
    Told(Vec<u8>, bool),
    /// It is time to read the results.
    Look,
    /// The playground has passed the shown run on to its worker.
    Sent,
    /// The user did something.
    Msg(Msg),
    /// The user did something with the stores of a TinyKV.
    Store(StoreMsg),
}

/// An asynchronous result of loading a file.
pub enum Loaded {
    /// The file is a run, and this is its content.
    Run(Vec<u8>),
    /// The run of the lesson has arrived.
    Lesson(Vec<u8>),
    /// The file is anything else.
    Program(Blob),
    /// An event of the workers that run the file.
    Pool(PoolEvent),
}

/// The newest request to show a program, a run or a log. Replacing it cancels the request before.
#[derive(Default)]
struct Load {
    number: u32,
    /// The workers of a program, until it has opened.
    pool: Option<Pool>,
}

/// The page.
pub struct Page {
    state: State,
    words: Option<Locale>,
    root: Element,
    /// The workers of the build that is shown, and the number of the load that started them.
    pool: Option<(Pool, u32)>,
    load: Load,
    is_looking: bool,
    has_new_answer: bool,
    /// The view at the last rendering.
    shown: Option<View>,
}

/// The properties of the component.
#[derive(Clone, PartialEq, Properties)]
pub struct Props {
    /// The element that it fills.
    pub root: Element,
}

/// Takes the number of the playground's own tree.
#[component]
fn Nothing() -> Html {
    Html::default()
}

/// Starts the page.
///
/// # Panics
///
/// If the script has not prepared it.
pub fn start() {
    console_error_panic_hook::set_once();
    let port = get(&browser::window(), PORT);
    let root: Element = get(&port, "root").unchecked_into();
    // Yew numbers its trees in each program from 1, and an event belongs to the tree whose number
    // its element has. With the same number, the playground would take the clicks of this page for
    // its own.
    let other = browser::document().create_element("i");
    yew::Renderer::<Nothing>::with_root(other.expect("a usual element")).render();
    let props = Props { root: root.clone() };
    let page = yew::Renderer::<Page>::with_root_and_props(root, props).render();
    let (opens, translates) = (Scope::clone(&page), Scope::clone(&page));
    let open = Closure::<dyn Fn(JsValue)>::new(move |files: JsValue| {
        opens.send_message(PageMsg::Open(files));
    });
    let translate = Closure::<dyn Fn(String)>::new(move |lang: String| {
        translates.send_message(PageMsg::Translate(lang));
    });
    let shows = Scope::clone(&page);
    let show = move |us: Option<f64>, server: Option<u32>, region: Option<u32>| {
        let (us, region) = (us.map(|us| us as u64), region.unwrap_or(1));
        shows.send_message(PageMsg::OnStage(Stage { us, server, region }));
    };
    let show = Closure::<dyn Fn(Option<f64>, Option<u32>, Option<u32>)>::new(show);
    let hears = Scope::clone(&page);
    let hear = Closure::<dyn Fn(Uint8Array, bool)>::new(move |lines: Uint8Array, is_whole| {
        hears.send_message(PageMsg::Told(lines.to_vec(), is_whole));
    });
    for (name, function) in [
        ("showTime", show.into_js_value()),
        ("showLines", hear.into_js_value()),
        ("open", open.into_js_value()),
        ("translate", translate.into_js_value()),
    ] {
        let _ = Reflect::set(&port, &name.into(), &function);
    }
}

fn get(object: &JsValue, name: &str) -> JsValue {
    Reflect::get(object, &name.into()).unwrap_or_default()
}

impl Component for Page {
    type Message = PageMsg;
    type Properties = Props;

    fn create(ctx: &Context<Self>) -> Self {
        let lang = browser::document().document_element();
        let lang = lang.and_then(|root| root.get_attribute("lang"));
        fetch_texts(ctx, &lang.unwrap_or_default());
        Self {
            state: State::default(),
            words: None,
            root: ctx.props().root.clone(),
            pool: None,
            load: Load::default(),
            is_looking: false,
            has_new_answer: false,
            shown: None,
        }
    }

    fn update(&mut self, ctx: &Context<Self>, msg: PageMsg) -> bool {
        match msg {
            PageMsg::Open(files) => {
                self.dispatch(ctx, Event::Seen(true));
                // It takes the focus as if it had just opened.
                self.shown = None;
                self.open_with(ctx, &files);
            }
            PageMsg::Loaded(number, loaded) => return self.on_loaded(ctx, number, loaded),
            PageMsg::Told(lines, is_whole) => self.dispatch(ctx, Event::Told { lines, is_whole }),
            PageMsg::OnStage(stage) => {
                // Beside the stage, this is not the main part of the page.
                let role = if stage.us.is_some() {
                    "complementary"
                } else {
                    "main"
                };
                let _ = self.root.set_attribute("role", role);
                if stage.us.is_some() {
                    // The worker has its own copy by now.
                    let shared = get(&get(&browser::window(), PORT), "trace");
                    if let Some(trace) = shared.dyn_ref::<Uint8Array>() {
                        memory::free(&trace.buffer());
                    }
                    share("trace", &JsValue::NULL);
                }
                self.dispatch(ctx, Event::OnStage(stage));
            }
            PageMsg::Translate(lang) => fetch_texts(ctx, &lang),
            PageMsg::Texts(lang, Some(text)) => self.words = Some(Locale::read(lang, &text)),
            // The old texts stay.
            PageMsg::Texts(_, None) => return false,
            PageMsg::Look => {
                self.is_looking = false;
                self.look(ctx);
            }
            PageMsg::Sent => self.dispatch(ctx, Event::Sent),
            PageMsg::Store(msg) => self.dispatch(ctx, Event::Store(msg)),
            PageMsg::Msg(msg) => self.dispatch(ctx, Event::Msg(msg)),
        }
        true
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        let Some(words) = &self.words else {
            return Html::default();
        };
        view::page(ViewContext {
            state: &self.state,
            words,
            send: &ctx.link().callback(PageMsg::Msg),
            files: &ctx
                .link()
                .callback(|files: Array| PageMsg::Open(files.into())),
            stores: &ctx.link().callback(PageMsg::Store),
        })
    }

    fn rendered(&mut self, _: &Context<Self>, _: bool) {
        let view = self.words.as_ref().map(|_| self.state.view());
        if view.is_some() && view != self.shown {
            self.shown = view;
            // Keyboards and screen readers go on at the new title.
            self.focus("h1");
        }
        if std::mem::take(&mut self.has_new_answer)
            && let Some(answer) = self.focus(".own-answer[tabindex]")
        {
            answer.scroll_into_view();
        }
    }
}

impl Page {
    fn focus(&self, selector: &str) -> Option<HtmlElement> {
        let element = self.root.query_selector(selector).ok()??;
        let element: HtmlElement = element.dyn_into().ok()?;
        element.focus().ok().map(|()| element)
    }

    fn open_with(&mut self, ctx: &Context<Self>, what: &JsValue) {
        let first = what.dyn_ref::<Array>().map(|list| list.get(0));
        match first.map(JsCast::dyn_into::<Uint8Array>) {
            None if what.is_truthy() => self.dispatch(ctx, Event::Msg(Msg::Lesson)),
            Some(Ok(bytes)) => {
                if let Ok(log) = codec::decode(&bytes.to_vec()) {
                    self.begin_load(ctx);
                    self.dispatch(ctx, Event::Log(Rc::new(log)));
                }
            }
            Some(Err(file)) if file.is_instance_of::<Blob>() => {
                self.choose(ctx, file.unchecked_into());
            }
            _ => {}
        }
    }

    /// Opens a file: a run, or else a program.
    fn choose(&mut self, ctx: &Context<Self>, file: Blob) {
        let name = get(&file, "name").as_string().unwrap_or_default();
        let time = Date::new(&get(&file, "lastModified"));
        let time = format!("{:02}:{:02}", time.get_hours(), time.get_minutes());
        self.dispatch(ctx, Event::Chosen(File { name, time }));
        let chosen = self.begin_load(ctx);
        browser::read_if_begins(file, RUN_MAGIC, move |read| {
            chosen.emit(match read {
                Ok(bytes) => Loaded::Run(bytes),
                Err(file) => Loaded::Program(file),
            });
        });
    }

    /// Cancels the current load. Returns the callback for the results of the next one.
    fn begin_load(&mut self, ctx: &Context<Self>) -> Callback<Loaded> {
        let number = self.load.number + 1;
        self.load = Load { number, pool: None };
        ctx.link().callback(move |it| PageMsg::Loaded(number, it))
    }

    /// Returns whether the page must be drawn again.
    fn on_loaded(&mut self, ctx: &Context<Self>, number: u32, loaded: Loaded) -> bool {
        let is_shown_build = self.pool.as_ref().is_some_and(|(_, of)| *of == number);
        if number != self.load.number && !is_shown_build {
            return false;
        }
        let read = |bytes: Vec<u8>| SavedRun::read(&bytes).map(Box::new);
        match loaded {
            Loaded::Run(bytes) => self.dispatch(ctx, Event::Read(read(bytes))),
            Loaded::Lesson(bytes) => self.dispatch(ctx, Event::Lesson(read(bytes))),
            Loaded::Program(file) => self.open(ctx, file),
            Loaded::Pool(event) => return self.on_pool(ctx, is_shown_build, event),
        }
        true
    }

    fn open(&mut self, ctx: &Context<Self>, file: Blob) {
        let Ok(script) = browser::address_of("worker.js") else {
            return;
        };
        let loaded = self.begin_load(ctx);
        let earlier = self.pool.as_ref().map(|(pool, _)| pool);
        self.load.pool = Some(Pool::open(file, script, earlier, move |event| {
            loaded.emit(Loaded::Pool(event));
        }));
    }

    /// Returns whether the page must be drawn again.
    fn on_pool(&mut self, ctx: &Context<Self>, is_shown_build: bool, event: PoolEvent) -> bool {
        match event {
            PoolEvent::Opened if !is_shown_build => {
                let Some(pool) = self.load.pool.take() else {
                    return false;
                };
                let (program, module) = (pool.program(), pool.module());
                self.pool = Some((pool, self.load.number));
                if let Some(program) = program {
                    self.dispatch(ctx, Event::Opened(program));
                }
                // The stage runs it when the user acts on its servers.
                let module = module.map_or(JsValue::NULL, JsValue::from);
                share("program", &module);
                self.look(ctx);
            }
            PoolEvent::Refused(refusal) if !is_shown_build => {
                self.load.pool = None;
                self.dispatch(ctx, Event::Refused(refusal));
            }
            PoolEvent::NoWorker(error) => {
                // The state stops waiting for the file, so its late results must not arrive.
                self.begin_load(ctx);
                self.dispatch(ctx, Event::NoWorker(error));
            }
            PoolEvent::Shown(result) => self.dispatch(ctx, Event::Ran(result)),
            PoolEvent::Progress => {
                if !std::mem::replace(&mut self.is_looking, true) {
                    let look = ctx.link().callback(|()| PageMsg::Look);
                    browser::later(LOOK_MS, move || look.emit(()));
                }
                return false;
            }
            PoolEvent::Opened | PoolEvent::Refused(_) => return false,
        }
        true
    }

    /// Reads what the workers have found.
    fn look(&mut self, ctx: &Context<Self>) {
        if !self.root.is_connected() {
            // The playground has replaced the page by its cluster.
            self.dispatch(ctx, Event::Seen(false));
        }
        if let Some((pool, _)) = &self.pool {
            let search = Search {
                progress: pool.progress(),
                is_running: pool.is_running(),
                workers: u32::try_from(pool.workers()).unwrap_or(u32::MAX),
                is_memory_full: pool.is_memory_full(),
            };
            self.dispatch(ctx, Event::Searched(search));
        }
    }

    fn dispatch(&mut self, ctx: &Context<Self>, event: Event) {
        for effect in self.state.update(event) {
            self.run(ctx, effect);
        }
    }

    fn run(&mut self, ctx: &Context<Self>, effect: Effect) {
        match (effect, &self.pool) {
            (Effect::Copy(text), _) => {
                browser::run_effects(&BrowserEffect::Copy(text.to_owned()));
            }
            (Effect::Stage(message), _) => {
                if let (FromOwnRaft::Watch { .. }, Some(shown)) = (&message, &self.state.shown) {
                    share("trace", &Uint8Array::from(shown.lines.as_slice()));
                    let sent = ctx.link().callback(|()| PageMsg::Sent);
                    browser::later(0, move || sent.emit(()));
                }
                ask(&message);
            }
            (Effect::Fetch(file), _) => {
                let fetched = self.begin_load(ctx).reform(match file {
                    lesson::FILE => Loaded::Lesson,
                    _ => Loaded::Run,
                });
                browser::fetch_bytes(file, move |bytes| fetched.emit(bytes));
            }
            (Effect::Save { name, bytes }, _) => {
                browser::run_effects(&BrowserEffect::Save { name, bytes });
            }
            (Effect::RevealAnswer, _) => self.has_new_answer = true,
            (Effect::Stop, Some((pool, _))) => pool.stop(),
            (Effect::GoOn(more), Some((pool, _))) => pool.go_on(more),
            (Effect::Show(schedule), Some((pool, _))) => pool.show(schedule),
            (_, None) => {}
        }
    }
}

/// Leaves a value for the playground, which gives it to the worker that shows runs.
fn share(name: &str, value: &JsValue) {
    let _ = Reflect::set(&get(&browser::window(), PORT), &name.into(), value);
}

/// Asks the playground around for something.
fn ask(message: &FromOwnRaft) {
    let ask = get(&get(&browser::window(), PORT), "ask");
    let buffer = Uint8Array::from(codec::encode(message).as_slice()).buffer();
    if let Ok(ask) = ask.dyn_into::<Function>() {
        let _ = ask.call1(&JsValue::NULL, &buffer);
    }
}

fn fetch_texts(ctx: &Context<Page>, lang: &str) {
    let lang = Lang::tagged(lang).unwrap_or_default();
    let fetched = ctx.link().callback(move |text| PageMsg::Texts(lang, text));
    browser::fetch(format!("own-raft.{}.ftl", lang.name()), move |text| {
        browser::fetch(format!("checker.{}.ftl", lang.name()), move |checker| {
            fetched.emit(text.zip(checker).map(|(text, checker)| text + &checker));
        });
    });
}
