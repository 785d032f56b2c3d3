//! Runs a WebAssembly module using the JavaScript `WebAssembly` API.

use std::cell::{RefCell, RefMut};
use std::rc::Rc;

use js_sys::WebAssembly::{Instance, Memory as JsMemory, Module};
use js_sys::{Array, ArrayBuffer, DataView, Function, Object, Proxy, Reflect, Uint8Array};
use lab::{Program, Refusal, SECTION_NAME};
use wasi_host::{
    End, FileError, ImportError, KIT, Machine, Memory, Settings, System, WASI, check_imports,
};
use wasm_bindgen::{JsCast, JsValue, closure::Closure};

/// `ENOSYS`, returned by every function that is not implemented.
const ERRNO_NOSYS: u32 = 52;
/// Number of host calls between checks of the resource limits.
const LIMIT_CHECK_INTERVAL: u32 = 256;

/// A compiled program. It can be run any number of times, one run at a time.
#[derive(Debug)]
pub(super) struct WasmMachine {
    module: Module,
    imports: Object,
    host: Rc<RefCell<Host>>,
    exports: Option<Exports>,
}

/// The functions exported by the current instance.
#[derive(Debug)]
struct Exports {
    step: Function,
    /// `None` if the program does not support interactive mode.
    take_orders: Option<Function>,
}

/// The host state of the current run.
#[derive(Debug)]
struct Host {
    system: System,
    memory: GuestMemory,
    calls: u32,
}

/// The program's memory, with cached views of its buffer. Growing the memory replaces the buffer.
#[derive(Debug, Default)]
struct GuestMemory {
    memory: Option<JsMemory>,
    bytes: Uint8Array,
    view: Option<DataView>,
    size: u32,
}

/// Returns a machine for the module, and the metadata that raftkit embedded in it. Fails if the
/// module was not built by this version of raftkit, or imports a forbidden function.
pub(super) fn open(module: &Module) -> Result<(WasmMachine, Program), Refusal> {
    let machine = WasmMachine::new(module.clone()).map_err(|error| match error {
        ImportError::NoKit => Refusal::NoKit,
        ImportError::Forbidden(function) => Refusal::Forbidden(function),
    })?;
    let section = Module::custom_sections(module, SECTION_NAME)
        .get(0)
        .dyn_into::<ArrayBuffer>()
        .map_err(|_| Refusal::NoKit)?;
    let program = Program::read(&Uint8Array::new(&section).to_vec()).ok_or(Refusal::OtherKit)?;
    Ok((machine, program))
}

impl WasmMachine {
    /// Validates the module's imports and prepares it to run.
    fn new(module: Module) -> Result<Self, ImportError> {
        let text = |object: &JsValue, name: &str| {
            Reflect::get(object, &JsValue::from_str(name))
                .ok()
                .and_then(|value| value.as_string())
                .unwrap_or_default()
        };
        let import = |object: JsValue| (text(&object, "module"), text(&object, "name"));
        let all: Vec<_> = Module::imports(&module).iter().map(import).collect();
        check_imports(&all)?;
        let host = Rc::new(RefCell::new(Host::new(&Settings::default())));
        let imports = build_imports(&host, &all);
        Ok(Self { module, imports, host, exports: None })
    }

    fn instantiate(&mut self) -> Result<(), JsValue> {
        let exports = Instance::new(&self.module, &self.imports)?.exports();
        let get = |name: &str| Reflect::get(&exports, &JsValue::from_str(name));
        self.host.borrow_mut().memory.memory = Some(get("memory")?.dyn_into()?);
        let step = get("raftkit_step")?.dyn_into()?;
        for name in ["_initialize", "raftkit_begin"] {
            let function: Function = get(name)?.dyn_into()?;
            function.call0(&JsValue::NULL)?;
        }
        let take_orders = get("raftkit_read_commands")?.dyn_into().ok();
        self.exports = Some(Exports { step, take_orders });
        Ok(())
    }

    fn call_export(&self, function: impl Fn(&Exports) -> Result<JsValue, JsValue>) -> Option<End> {
        if let Some(exports) = &self.exports
            && self.system().end_reason().is_none()
        {
            // The program calls back into the host, so `self.host` must not be borrowed here.
            let result = function(exports);
            let host = &mut *self.host.borrow_mut();
            if let Err(error) = result {
                host.system.finish(trap_from_error(&error));
            }
            host.memory.refresh_views();
            host.system.check_limits(&host.memory);
        }
        self.system().end_reason().cloned()
    }

    fn system(&self) -> RefMut<'_, System> {
        RefMut::map(self.host.borrow_mut(), |host| &mut host.system)
    }
}

impl Machine for WasmMachine {
    fn start(&mut self, settings: &Settings) {
        *self.host.borrow_mut() = Host::new(settings);
        self.exports = None;
        if let Err(error) = self.instantiate() {
            self.system().finish(trap_from_error(&error));
        }
    }

    fn step(&mut self, us: u32) -> Option<End> {
        self.call_export(|exports| exports.step.call1(&JsValue::NULL, &JsValue::from(us)))
    }

    fn send_orders(&mut self, lines: &str) -> Option<End> {
        self.system().push_stdin(lines.as_bytes());
        self.call_export(|exports| match &exports.take_orders {
            Some(take_orders) => take_orders.call0(&JsValue::NULL),
            None => Ok(JsValue::UNDEFINED),
        })
    }

    fn now_us(&self) -> u64 {
        self.system().clock.now_ns() / 1_000
    }

    fn take_output(&mut self) -> Vec<u8> {
        self.system().take_output()
    }
}

/// Converts a JavaScript exception to [`End::Trap`]. The result is ignored for exceptions that the
/// host throws, because the host has already recorded why the run ended.
fn trap_from_error(error: &JsValue) -> End {
    let Some(js_error) = error.dyn_ref::<js_sys::Error>() else {
        return End::Trap(format!("{error:?}"));
    };
    let stack = Reflect::get(error, &JsValue::from_str("stack")).unwrap_or_default();
    let message = String::from(js_error.message());
    End::Trap(format!("{message}\n{}", stack.as_string().unwrap_or_default()))
}

/// Builds the import object for a module.
fn build_imports(host: &Rc<RefCell<Host>>, imports: &[(String, String)]) -> Object {
    let all = Object::new();
    let set = |object: &Object, name: &str, value: &JsValue| {
        // `Reflect::set` fails only for frozen objects, so the result can be ignored.
        let _ = Reflect::set(object, &JsValue::from_str(name), value);
    };
    let implemented = host_functions(host);
    let unsupported = Closure::<dyn Fn() -> u32>::new(|| ERRNO_NOSYS).into_js_value();
    for module in [WASI, KIT] {
        let group = Object::new();
        for (_, name) in imports.iter().filter(|(from, _)| from == module) {
            let found = implemented.iter().find(|(known, _)| known == name);
            let function = found.map_or(&unsupported, |(_, function)| function);
            set(&group, name, function);
        }
        set(&all, module, &group);
    }
    all
}

impl Host {
    fn new(settings: &Settings) -> Self {
        Self { system: System::new(settings), memory: GuestMemory::default(), calls: 0 }
    }
}

impl GuestMemory {
    /// Recreates the views if the memory has grown, which detaches the old buffer.
    fn refresh_views(&mut self) {
        if let Some(memory) = &self.memory
            && self.bytes.length() == 0
        {
            let buffer = memory.buffer();
            self.bytes = Uint8Array::new(&buffer);
            self.size = self.bytes.length();
            self.view = Some(DataView::new(buffer.unchecked_ref(), 0, self.size as usize));
        }
    }

    /// Returns a `DataView` of the memory, or `None` if the `length` bytes at address `at` are out
    /// of bounds.
    fn view_if_in_bounds(&self, at: u32, length: u32) -> Option<&DataView> {
        let is_inside = at.checked_add(length).is_some_and(|end| end <= self.size);
        self.view.as_ref().filter(|_| is_inside)
    }
}

impl Memory for GuestMemory {
    fn size(&self) -> u64 {
        self.size.into()
    }

    fn read(&self, at: u32, length: u32, bytes: &mut Vec<u8>) {
        let end = at.saturating_add(length).min(self.size);
        if at < end {
            let before = bytes.len();
            bytes.resize(before + (end - at) as usize, 0);
            self.bytes.subarray(at, end).copy_to(&mut bytes[before..]);
        }
    }

    fn write(&mut self, at: u32, bytes: &[u8]) {
        let length = u32::try_from(bytes.len()).unwrap_or(u32::MAX);
        if self.view_if_in_bounds(at, length).is_some() {
            self.bytes.subarray(at, at + length).copy_from(bytes);
        }
    }

    fn read_u32(&self, at: u32) -> u32 {
        self.view_if_in_bounds(at, 4).map_or(0, |view| view.get_uint32_endian(at as usize, true))
    }

    fn write_u32(&mut self, at: u32, value: u32) {
        if let Some(view) = self.view_if_in_bounds(at, 4) {
            view.set_uint32_endian(at as usize, value, true);
        }
    }

    fn write_u64(&mut self, at: u32, value: u64) {
        // Write two halves, because a 64-bit value would allocate a `BigInt` in JavaScript.
        let half = |shift: u32| u32::try_from(value >> shift & 0xffff_ffff).unwrap_or(0);
        self.write_u32(at, half(0));
        self.write_u32(at.wrapping_add(4), half(32));
    }
}

/// Converts the result of a host function to a return code. The program ignores the code of a
/// function that has no result.
trait ReturnCode {
    fn return_code(self) -> u32;
}

impl ReturnCode for () {
    fn return_code(self) -> u32 {
        0
    }
}

impl ReturnCode for Result<(), FileError> {
    fn return_code(self) -> u32 {
        self.err().map_or(0, |error| error as u32)
    }
}

/// Handles a host call. Once the run has ended, returns an error, which is thrown to unwind the
/// program's stack.
fn handle_host_call<T: ReturnCode>(
    host: &RefCell<Host>,
    handler: impl FnOnce(&mut System, &mut GuestMemory) -> T,
) -> Result<u32, JsValue> {
    let Host { system, memory, calls } = &mut *host.borrow_mut();
    memory.refresh_views();
    let code = handler(system, memory).return_code();
    *calls = calls.wrapping_add(1);
    if calls.is_multiple_of(LIMIT_CHECK_INTERVAL) {
        system.check_limits(memory);
    }
    match system.end_reason() {
        Some(_) => Err(JsValue::NULL),
        None => Ok(code),
    }
}

/// Creates a JavaScript function that handles a host call. Parameters without a type are `u32`.
macro_rules! function {
    ($host:ident, [$($name:ident $(: $type:ty)?),*], |$system:tt, $memory:tt| $handler:expr) => {{
        let host = Rc::clone($host);
        let function = move |$($name),*| handle_host_call(&host, |$system, $memory| $handler);
        Closure::<dyn Fn($(function!(@ $($type)?)),*) -> Result<u32, JsValue>>::new(function)
            .into_js_value()
    }};
    (@) => { u32 };
    (@ $type:ty) => { $type };
}

/// Creates the `path_open` host function. It has nine parameters, more than `Closure` supports, so
/// a proxy passes them as an array.
fn build_path_open_function(host: &Rc<RefCell<Host>>) -> JsValue {
    let host = Rc::clone(host);
    let open = move |_target: JsValue, _this: JsValue, all: Array| {
        let number = |nth| all.get(nth).as_f64().map_or(0, |number| number as i64 as u32);
        handle_host_call(&host, |system, memory| {
            let (name, flags) = ([number(2), number(3)], [number(4), number(7)]);
            system.path_open(memory, number(0), name, flags, number(8))
        })
    };
    let open = Closure::<dyn Fn(JsValue, JsValue, Array) -> Result<u32, JsValue>>::new(open);
    let handler = Object::new();
    // `Reflect::set` fails only for frozen objects, so the result can be ignored.
    let _ = Reflect::set(&handler, &JsValue::from_str("apply"), &open.into_js_value());
    // A proxy is callable only if its target is a function.
    let function = Closure::<dyn Fn()>::new(|| ()).into_js_value();
    Proxy::new(&function, &handler).into()
}

/// The implemented host functions. All others return `ERRNO_NOSYS`.
fn host_functions(host: &Rc<RefCell<Host>>) -> Vec<(&'static str, JsValue)> {
    let mut all = process_host_functions(host).to_vec();
    all.extend(fd_host_functions(host));
    all.extend(path_host_functions(host));
    all
}

#[rustfmt::skip]
fn process_host_functions(host: &Rc<RefCell<Host>>) -> [(&'static str, JsValue); 13] {
    [
        ("trace", function!(host, [at, size], |system, memory| system.trace(memory, at, size))),
        ("spin", function!(host, [], |system, _| system.clock.charge_spin())),
        ("save", function!(host, [bytes], |system, _| system.clock.charge_persist(bytes))),
        ("args_sizes_get", function!(host, [count, size], |system, memory| {
            system.arguments.write_sizes(memory, count, size);
        })),
        ("args_get", function!(host, [pointers, buffer], |system, memory| {
            system.arguments.write_strings(memory, pointers, buffer);
        })),
        ("environ_sizes_get", function!(host, [count, size], |system, memory| {
            system.environment.write_sizes(memory, count, size);
        })),
        ("environ_get", function!(host, [pointers, buffer], |system, memory| {
            system.environment.write_strings(memory, pointers, buffer);
        })),
        ("clock_time_get", function!(host, [clock, _precision: u64, at], |system, memory| {
            system.clock_time_get(memory, clock, at);
        })),
        // Every clock has a resolution of one nanosecond.
        ("clock_res_get", function!(host, [_clock, at], |_, memory| memory.write_u64(at, 1))),
        ("random_get", function!(host, [at, size], |system, memory| {
            system.random_get(memory, at, size)
        })),
        ("poll_oneoff", function!(host, [from, to, count, out_ptr], |system, memory| {
            system.poll_oneoff(memory, [from, to, count], out_ptr)
        })),
        ("sched_yield", function!(host, [], |system, _| system.clock.yield_now())),
        ("proc_exit", function!(host, [code], |system, _| system.finish(End::Exit(code)))),
    ]
}

#[rustfmt::skip]
fn fd_host_functions(host: &Rc<RefCell<Host>>) -> [(&'static str, JsValue); 15] {
    [
        ("fd_write", function!(host, [file, parts, count, out_ptr], |system, memory| {
            system.fd_write(memory, file, [parts, count], None, out_ptr)
        })),
        ("fd_pwrite", function!(host, [file, parts, count, from: u64, out_ptr], |system, memory| {
            system.fd_write(memory, file, [parts, count], Some(from), out_ptr)
        })),
        ("fd_read", function!(host, [file, parts, count, out_ptr], |system, memory| {
            system.fd_read(memory, file, [parts, count], None, out_ptr)
        })),
        ("fd_pread", function!(host, [file, parts, count, from: u64, out_ptr], |system, memory| {
            system.fd_read(memory, file, [parts, count], Some(from), out_ptr)
        })),
        ("fd_seek", function!(host, [file, offset: i64, from, out_ptr], |system, memory| {
            system.fd_seek(memory, file, offset, from, out_ptr)
        })),
        ("fd_close", function!(host, [file], |system, _| system.fd_close(file))),
        ("fd_sync", function!(host, [file], |system, _| system.fd_sync(file))),
        ("fd_datasync", function!(host, [file], |system, _| system.fd_sync(file))),
        ("fd_fdstat_get", function!(host, [file, at], |system, memory| {
            system.fd_fdstat_get(memory, file, at)
        })),
        ("fd_fdstat_set_flags", function!(host, [], |_, _| ())),
        ("fd_filestat_get", function!(host, [file, at], |system, memory| {
            system.fd_filestat_get(memory, file, at)
        })),
        ("fd_filestat_set_size", function!(host, [file, size: u64], |system, _| {
            system.fd_filestat_set_size(file, size)
        })),
        ("fd_readdir", function!(host, [file, at, size, after: u64, out_ptr], |system, memory| {
            system.fd_readdir(memory, file, [at, size], after, out_ptr)
        })),
        ("fd_prestat_get", function!(host, [file, at], |system, memory| {
            system.fd_prestat_get(memory, file, at)
        })),
        ("fd_prestat_dir_name", function!(host, [_file, at], |system, memory| {
            system.fd_prestat_dir_name(memory, at);
        })),
    ]
}

#[rustfmt::skip]
fn path_host_functions(host: &Rc<RefCell<Host>>) -> [(&'static str, JsValue); 6] {
    [
        ("path_open", build_path_open_function(host)),
        ("path_filestat_get", function!(host, [file, _flags, name, size, at], |system, memory| {
            system.path_filestat_get(memory, file, [name, size], at)
        })),
        ("path_create_directory", function!(host, [file, name, size], |system, memory| {
            system.path_create_directory(memory, file, [name, size])
        })),
        ("path_unlink_file", function!(host, [file, name, size], |system, memory| {
            system.path_remove(memory, file, [name, size], false)
        })),
        ("path_remove_directory", function!(host, [file, name, size], |system, memory| {
            system.path_remove(memory, file, [name, size], true)
        })),
        ("path_rename", function!(host, [from, name, size, to, new, length], |system, memory| {
            system.path_rename(memory, (from, [name, size]), (to, [new, length]))
        })),
    ]
}
