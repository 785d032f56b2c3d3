//! Copies the code excerpts of a page from their sources.

const OPENING_FENCE: &str = "```rust";
const CLOSING_FENCE: &str = "```";
/// Stands for omitted lines, and so divides an excerpt into passages.
const GAP: &str = "// ...";

/// Returns `page` with each excerpt as it is now in its source, which `read` loads.
pub(crate) fn refresh_page(page: &str, read: impl Fn(&str) -> String) -> Result<String, String> {
    let mut refreshed = Vec::new();
    let mut lines = page.lines();
    while let Some(line) = lines.next() {
        refreshed.push(line.to_owned());
        if line != OPENING_FENCE {
            continue;
        }
        let header = lines.next().unwrap_or_default();
        let quoted: Vec<&str> = lines.by_ref().take_while(|line| *line != CLOSING_FENCE).collect();
        let (path, name) =
            parse_header(header).ok_or_else(|| format!("{header:?} does not name a source"))?;
        let source = read(path);
        let item = find_item(&source, name).ok_or_else(|| format!("{path} has no `{name}`"))?;
        let excerpt = refresh_excerpt(&quoted, &item)
            .ok_or_else(|| format!("`{name}` lacks the first or last line of a passage"))?;
        refreshed.push(header.to_owned());
        refreshed.extend(excerpt);
        refreshed.push(CLOSING_FENCE.to_owned());
    }
    Ok(refreshed.join("\n") + "\n")
}

fn parse_header(header: &str) -> Option<(&str, &str)> {
    header.strip_prefix("// ")?.strip_suffix('`')?.split_once(", in `")
}

/// Returns the lines of the first function or static that is called `name`.
fn find_item<'a>(source: &'a str, name: &str) -> Option<Vec<&'a str>> {
    let declarations = [format!("fn {name}("), format!("static {name}:")];
    let is_declaration = |line: &str| declarations.iter().any(|text| line.contains(text));
    let mut lines: Vec<&str> = source.lines().skip_while(|line| !is_declaration(line)).collect();
    let closing_brace = " ".repeat(indentation(lines.first()?)) + "}";
    let end = lines.iter().position(|line| line.starts_with(&closing_brace))?;
    lines.truncate(end + 1);
    Some(lines)
}

/// Finds the passages of `quoted` in `item`, in order, and removes their common indentation.
fn refresh_excerpt(quoted: &[&str], item: &[&str]) -> Option<Vec<String>> {
    let mut rest = item;
    let mut lines: Vec<String> = Vec::new();
    for passage in quoted.split(|line| line.trim() == GAP) {
        let (first, last) = (passage.first()?.trim(), passage.last()?.trim());
        rest = &rest[rest.iter().position(|line| line.trim() == first)?..];
        // A line such as `}` occurs many times. Take the one that best keeps the passage's length.
        let lengths = (1..=rest.len()).filter(|length| rest[length - 1].trim() == last);
        let length = lengths.min_by_key(|length| length.abs_diff(passage.len()))?;
        if let Some(previous) = lines.last() {
            let depth = indentation(previous).max(indentation(rest[0]));
            lines.push(" ".repeat(depth) + GAP);
        }
        lines.extend(rest[..length].iter().map(|line| (*line).to_owned()));
        rest = &rest[length..];
    }
    let margin =
        lines.iter().filter(|line| !line.is_empty()).map(|line| indentation(line)).min()?;
    Some(lines.iter().map(|line| line.get(margin..).unwrap_or_default().to_owned()).collect())
}

fn indentation(line: &str) -> usize {
    line.len() - line.trim_start().len()
}

#[cfg(test)]
mod tests {
    use super::*;

    const SOURCE: &str = "fn f() {\n    a();\n    b();\n    c();\n}\nfn g() {\n    d();\n}\n";

    fn page(excerpt: &str) -> String {
        format!("Text\n```rust\n// lib.rs, in `f`\n{excerpt}\n```\n")
    }

    fn refresh(excerpt: &str) -> Result<String, String> {
        refresh_page(&page(excerpt), |_| SOURCE.to_owned())
    }

    #[test]
    fn copies_changed_lines_and_keeps_gaps() {
        assert_eq!(refresh("a();\nold();\nc();"), Ok(page("a();\nb();\nc();")));
        assert_eq!(refresh("a();\n// ...\nc();"), Ok(page("a();\n// ...\nc();")));
    }

    #[test]
    fn rejects_lines_out_of_order_or_from_another_function() {
        assert!(refresh("c();\n// ...\na();").is_err());
        assert!(refresh("d();").is_err());
    }
}
