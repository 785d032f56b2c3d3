//! The form for the list of submissions and the challenge.

use std::rc::Rc;

use i18n::{Key, Locale, key, message};
use protocol::submissions::{self, Job, Task};
use ui::{Button, FileButton, Variant, field_value};
use web_sys::{File, HtmlElement, TextDecoder};
use yew::{platform::spawn_local, prelude::*};

use crate::{
    hooks::{use_file_drop, use_translation},
    platform::files,
};

#[derive(Clone, Default, PartialEq)]
struct Form {
    list: String,
    embed: String,
    goal: String,
    allow: String,
    challenge: Option<submissions::File>,
    /// Why the latest file could not be read.
    file_error: Option<AttrValue>,
}

enum Edit {
    List(String),
    AppendToList(String),
    Embed(String),
    Goal(String),
    Allow(String),
    Challenge(Option<submissions::File>),
    UnreadableFile(String),
}

impl Reducible for Form {
    type Action = Edit;

    fn reduce(self: Rc<Self>, edit: Edit) -> Rc<Self> {
        let mut form = Self { file_error: None, ..Rc::unwrap_or_clone(self) };
        match edit {
            Edit::List(text) => form.list = text,
            Edit::AppendToList(text) if form.list.is_empty() => form.list = text,
            Edit::AppendToList(text) => form.list = format!("{}\n{text}", form.list.trim_end()),
            Edit::Embed(text) => form.embed = text,
            Edit::Goal(text) => form.goal = text,
            Edit::Allow(text) => form.allow = text,
            Edit::Challenge(file) => form.challenge = file,
            Edit::UnreadableFile(error) => form.file_error = Some(error.into()),
        }
        Rc::new(form)
    }
}

/// Reads a challenge if the file has the extension of one, and a list of submissions otherwise.
async fn read_file(file: File, t: &Locale) -> Edit {
    if files::is_too_large(&file) {
        let limit = files::MAX_MEGABYTES.to_string();
        return Edit::UnreadableFile(t.t(message!("notice-file-too-large", limit)));
    }
    let legacy_encoding = t.t(key!("submissions-legacy-encoding"));
    let name = file.name();
    let is_challenge =
        [".toml", ".raftrec"].iter().any(|suffix| name.to_lowercase().ends_with(suffix));
    let edit = files::read_bytes(&file).await.and_then(|bytes| {
        if is_challenge {
            return Ok(Edit::Challenge(Some(submissions::File { name, bytes })));
        }
        // Spreadsheets export UTF-8, UTF-16, or the legacy encoding of their locale.
        let encoding = match bytes.as_slice() {
            [0xff, 0xfe, ..] => "utf-16le",
            bytes if str::from_utf8(bytes).is_ok() => "utf-8",
            _ => &legacy_encoding,
        };
        TextDecoder::new_with_label(encoding)?.decode_with_u8_array(&bytes).map(Edit::AppendToList)
    });
    edit.unwrap_or_else(|error| Edit::UnreadableFile(port::Error::from(error).to_string()))
}

#[derive(Properties, PartialEq)]
pub(super) struct SubmissionsFormProps {
    pub(super) is_hidden: bool,
    pub(super) is_running: bool,
    pub(super) error: Option<AttrValue>,
    pub(super) oncheck: Callback<Job>,
    /// Called when the user has chosen or dropped a file.
    pub(super) onfile: Callback<()>,
}

#[component]
pub(super) fn SubmissionsForm(props: &SubmissionsFormProps) -> Html {
    let t = use_translation();
    let form = use_reducer(Form::default);
    let edit = |make: fn(String) -> Edit| {
        let form = form.dispatcher();
        Callback::from(move |event: InputEvent| form.dispatch(make(field_value(&event))))
    };
    let onfile = {
        let (form, t) = (form.dispatcher(), t.clone());
        props.onfile.reform(move |file| {
            let (form, t) = (form.clone(), t.clone());
            spawn_local(async move { form.dispatch(read_file(file, &t).await) });
        })
    };
    let ondrop = onfile.clone();
    use_file_drop(Callback::from(move |files: Vec<File>| {
        for file in files {
            ondrop.emit(file);
        }
    }));
    let onremove = {
        let form = form.dispatcher();
        Callback::from(move |_| form.dispatch(Edit::Challenge(None)))
    };
    let onsubmit = {
        let (form, lang) = (form.clone(), t.lang);
        props.oncheck.reform(move |event: SubmitEvent| {
            event.prevent_default();
            let Form { list, embed, goal, allow, challenge, .. } = Form::clone(&form);
            Job { task: Task { embed, file: challenge, goal, allow }, list, lang }
        })
    };

    let heading = use_node_ref();
    use_effect_with((props.is_hidden, heading.clone()), |(_, heading)| {
        let _ = heading.cast::<HtmlElement>().map(|heading| heading.focus());
    });
    html! {
        <section class="submissions__intro" hidden={props.is_hidden}>
            <h1 ref={heading} class="submissions__title" tabindex="-1">
                { t.t(key!("submissions-title")) }
            </h1>
            <p class="submissions__help">{ t.t(key!("submissions-intro")) }</p>
            <form class="submissions__form" autocomplete="off" {onsubmit}>
                <label class="submissions__field">
                    { t.t(key!("submissions-list")) }
                    <textarea id="list" class="field mono" data-testid="list" rows="7" wrap="off"
                        spellcheck="false" aria-describedby="list-help" value={form.list.clone()}
                        placeholder={t.t(key!("submissions-list-example"))}
                        oninput={edit(Edit::List)} />
                </label>
                <p id="list-help" class="submissions__help">
                    { t.t(key!("submissions-list-help")) }
                </p>
                <div class="submissions__row">
                    <TextField id="embed" help="embed-help" value={form.embed.clone()}
                        label={key!("submissions-embed")}
                        placeholder={t.t(key!("submissions-embed-example"))}
                        oninput={edit(Edit::Embed)} />
                    <FileButton accept=".toml,.raftrec" test_id="file" onchoose={onfile}>
                        { t.t(key!("submissions-choose")) }
                    </FileButton>
                </div>
                if let Some(file) = &form.challenge {
                    <div class="submissions__row">
                        <code data-testid="file-name">{ &file.name }</code>
                        <Button small=true icon="x" test_id="remove" onclick={onremove}>
                            { t.t(key!("submissions-remove")) }
                        </Button>
                    </div>
                }
                <p id="embed-help" class="submissions__help">
                    { t.t(key!("submissions-embed-help")) }
                </p>
                <div class="submissions__row">
                    <TextField id="goal" help="goal-help" value={form.goal.clone()}
                        label={key!("submissions-goal")}
                        placeholder={t.t(key!("submissions-inherited"))}
                        oninput={edit(Edit::Goal)} />
                    <TextField id="allow" help="goal-help" value={form.allow.clone()}
                        label={key!("submissions-allow")}
                        placeholder={t.t(key!("submissions-inherited"))}
                        oninput={edit(Edit::Allow)} />
                </div>
                <p id="goal-help" class="submissions__help">
                    { t.t(key!("submissions-goal-help")) }
                </p>
                if let Some(error) = form.file_error.as_ref().or(props.error.as_ref()) {
                    <p class="submissions__error" role="alert" data-testid="error">{ error }</p>
                }
                <Button variant={Variant::Primary} submit=true icon="play" test_id="check"
                    disabled={props.is_running}>
                    { t.t(key!("submissions-check")) }
                </Button>
            </form>
        </section>
    }
}

#[derive(Properties, PartialEq)]
struct TextFieldProps {
    id: &'static str,
    label: Key,
    /// The ID of the element that describes the field.
    help: &'static str,
    value: AttrValue,
    placeholder: AttrValue,
    oninput: Callback<InputEvent>,
}

#[component]
fn TextField(props: &TextFieldProps) -> Html {
    let t = use_translation();
    html! {
        <label class="submissions__field">
            { t.t(props.label) }
            <input id={props.id} class="field mono" data-testid={props.id} spellcheck="false"
                aria-describedby={props.help} placeholder={&props.placeholder} value={&props.value}
                oninput={&props.oninput} />
        </label>
    }
}
