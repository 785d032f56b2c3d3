//! Opens a compiled program.

use js_sys::WebAssembly::Module;
use js_sys::{ArrayBuffer, Uint8Array};
use wasi_host::ImportError;
use wasm_bindgen::JsCast;

use crate::{Program, Refusal, SECTION_NAME};

/// Returns an executor for the module and the metadata that raftkit embedded in it.
///
/// # Errors
///
/// Fails if the module was not built by this version of raftkit, or imports a forbidden function.
pub fn open(module: &Module) -> Result<(wasi_host::Program, Program), Refusal> {
    let executor = wasi_host::Program::new(module.clone()).map_err(|error| match error {
        ImportError::NoKit => Refusal::NoKit,
        ImportError::Forbidden(function) => Refusal::Forbidden(function),
    })?;
    let section = Module::custom_sections(module, SECTION_NAME).get(0);
    let section = section.dyn_into::<ArrayBuffer>().map_err(|_| Refusal::NoKit)?;
    let program = Program::read(&Uint8Array::new(&section).to_vec());
    Ok((executor, program.ok_or(Refusal::OtherKit)?))
}
