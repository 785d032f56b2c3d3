//! Renumbers the local variables of a WebAssembly module, so that it compresses about 4% better.
//!
//! Locals are numbered after the parameters, so the same statement is encoded differently in
//! functions with different numbers of parameters. This matters most for the frame pointer, which
//! every access to the stack reads. Here, each group of locals starts at a fixed index, and unused
//! locals fill the gaps. The instructions stay the same.

use std::cmp::Reverse;

use anyhow::{Context, Result, ensure};
use wasmparser::{FunctionBody, Operator, Parser, Payload};

use super::sections::{self, CODE_SECTION_ID};

/// The encoding of the type `i32`.
const I32: u8 = 0x7f;
/// The encoding of the type `externref`. It is the lowest one that is a single byte in our modules.
const EXTERNREF: u8 = 0x6f;

/// The groups of locals, with the lowest index of each. Larger gaps gain little, and browsers'
/// baseline compilers reserve stack space even for unused locals.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Group {
    /// Few functions have more than seven parameters.
    FramePointer = 7,
    I32 = 8,
    OtherTypes = 24,
}

/// Returns `module` with renumbered locals. It must not have debug information, which would refer
/// to the old numbers.
pub(super) fn renumber(module: &[u8]) -> Result<Vec<u8>> {
    let mut params_by_type = Vec::new();
    let mut params_by_function = Vec::new().into_iter();
    let mut code = Vec::new();
    for payload in Parser::new(0).parse_all(module) {
        match payload? {
            Payload::TypeSection(types) => {
                for signature in types.into_iter_err_on_gc_types() {
                    params_by_type.push(signature?.params().len());
                }
            }
            Payload::FunctionSection(functions) => {
                let types: Vec<u32> = functions.into_iter().collect::<Result<_, _>>()?;
                let params = types.iter().map(|index| params_by_type[*index as usize]);
                params_by_function = params.collect::<Vec<_>>().into_iter();
                sections::push_number(&mut code, types.len());
            }
            Payload::CodeSectionEntry(body) => {
                let params = params_by_function.next().context("undeclared function")?;
                sections::push_bytes(&mut code, &renumber_function(module, &body, params)?);
            }
            _ => {}
        }
    }
    sections::replace(module, CODE_SECTION_ID, &code)
}

/// Returns the new encoding of a function that has `params` parameters.
fn renumber_function(module: &[u8], body: &FunctionBody<'_>, params: usize) -> Result<Vec<u8>> {
    let operators = body.get_operators_reader()?.into_iter_with_offsets();
    let (operators, mut offsets): (Vec<_>, Vec<_>) = operators.collect::<Result<_, _>>()?;
    offsets.push(body.range().end);
    let frame_pointer = find_frame_pointer(&operators);
    let (types, new_indexes) = lay_out(params, &read_local_types(body)?, frame_pointer);

    let mut out = Vec::new();
    let runs: Vec<&[u8]> = types.chunk_by(|a, b| a == b).collect();
    sections::push_number(&mut out, runs.len());
    for run in runs {
        sections::push_number(&mut out, run.len());
        out.push(run[0]);
    }
    for (operator, range) in operators.iter().zip(offsets.windows(2)) {
        let bytes = &module[range[0]..range[1]];
        match operator {
            Operator::LocalGet { local_index }
            | Operator::LocalSet { local_index }
            | Operator::LocalTee { local_index } => {
                out.push(bytes[0]);
                sections::push_number(&mut out, new_indexes[*local_index as usize]);
            }
            _ => out.extend_from_slice(bytes),
        }
    }
    Ok(out)
}

/// Returns the encoded type of each local that is not a parameter.
fn read_local_types(body: &FunctionBody<'_>) -> Result<Vec<u8>> {
    let mut reader = body.get_binary_reader();
    let mut types = Vec::new();
    for _ in 0..reader.read_var_u32()? {
        let (count, kind) = (reader.read_var_u32()?, reader.read_u8()?);
        ensure!(kind >= EXTERNREF, "unsupported type of local: {kind:#x}");
        types.resize(types.len() + count as usize, kind);
    }
    Ok(types)
}

/// Finds the local that is assigned when the function allocates its stack frame. A wrong result
/// would only affect compression.
fn find_frame_pointer(operators: &[Operator<'_>]) -> Option<usize> {
    operators.windows(4).find_map(|window| match window {
        [
            Operator::GlobalGet { .. },
            Operator::I32Const { .. },
            Operator::I32Sub,
            Operator::LocalTee { local_index },
        ] => Some(*local_index as usize),
        _ => None,
    })
}

/// Returns the types of the locals in their new order, including the unused ones, and the new index
/// of each parameter and local.
fn lay_out(params: usize, types: &[u8], frame_pointer: Option<usize>) -> (Vec<u8>, Vec<usize>) {
    let sort_key = |(index, kind): (usize, &u8)| {
        let group = match *kind {
            I32 if Some(index) == frame_pointer => Group::FramePointer,
            I32 => Group::I32,
            _ => Group::OtherTypes,
        };
        (group, Reverse(*kind), index)
    };
    let mut locals: Vec<_> = (params..).zip(types).map(sort_key).collect();
    locals.sort_unstable();
    let mut new_types = Vec::new();
    let mut new_indexes: Vec<usize> = (0..params + types.len()).collect();
    for (group, Reverse(kind), old_index) in locals {
        let index = (params + new_types.len()).max(group as usize);
        new_types.resize(index - params, I32);
        new_types.push(kind);
        new_indexes[old_index] = index;
    }
    (new_types, new_indexes)
}

#[cfg(test)]
mod tests {
    use super::*;

    const I64: u8 = 0x7e;

    /// Builds a module with one function, which has one parameter. `declarations` declares three
    /// locals, whose indexes are the other arguments.
    fn build_module(declarations: &[u8], long: u8, int: u8, frame: u8) -> Vec<u8> {
        let body: [&[u8]; 5] = [
            declarations,
            // frame = global 0 - 16
            &[0x23, 0, 0x41, 16, 0x6b, 0x22, frame, 0x24, 0],
            // int = parameter 0
            &[0x20, 0, 0x21, int],
            // Stores `long` at offset 1 of the frame. The offset must not be renumbered.
            &[0x20, frame, 0x20, long, 0x37, 3, 1],
            &[0x0b],
        ];
        let mut code = vec![1];
        sections::push_bytes(&mut code, &body.concat());
        let types = [1, 0x60, 1, I32, 0];
        sections::write(&[(1, &types), (3, &[1, 0]), (CODE_SECTION_ID, &code)])
    }

    #[test]
    fn groups_start_at_fixed_indexes() -> Result<()> {
        let module = build_module(&[2, 1, I64, 2, I32], 1, 2, 3);
        let expected = build_module(&[2, 23, I32, 1, I64], 24, 8, 7);
        assert_eq!(renumber(&module)?, expected);
        Ok(())
    }

    #[test]
    fn layout_keeps_parameters_and_types_when_groups_overflow() {
        for (params, count) in [(0, 0), (2, 3), (9, 3), (3, 60), (30, 60)] {
            let types: Vec<u8> = [I64, I32, I32].into_iter().cycle().take(count).collect();
            for frame_pointer in [None, Some(0), Some(params + 2)] {
                let (new_types, mut indexes) = lay_out(params, &types, frame_pointer);
                assert!(indexes[..params].iter().copied().eq(0..params));
                let new_type = |index: &usize| &new_types[index - params];
                assert!(indexes[params..].iter().map(new_type).eq(&types));
                indexes.sort_unstable();
                indexes.dedup();
                assert_eq!(indexes.len(), params + count, "two locals share an index");
            }
        }
    }
}
