//! Checks the relative links and anchors in all Markdown files, and that the book lists every page.

use std::ops::Range;
use std::path::Path;

use anyhow::Result;

use crate::files::{find_sources, relative_name};

/// An inline link or image.
pub(crate) struct Link<'a> {
    /// The link's byte range in the source, from `[` to `)`.
    pub(crate) span: Range<usize>,
    pub(crate) text: &'a str,
    /// The target path, which is empty for a link within the same file.
    pub(crate) path: &'a str,
    pub(crate) anchor: &'a str,
}

/// Returns the relative links in `markdown`, ignoring code blocks and code spans.
pub(crate) fn relative_links(markdown: &str) -> impl Iterator<Item = Link<'_>> {
    markdown
        .match_indices("](")
        .filter_map(|(middle, _)| parse_link(markdown, middle))
        .filter(|link| !link.path.contains(':'))
}

/// Parses the link whose `](` is at the offset `middle`. Returns `None` if it is part of code.
fn parse_link(markdown: &str, middle: usize) -> Option<Link<'_>> {
    let before = &markdown[..middle];
    if ends_inside_code(before) {
        return None;
    }
    let start = before.rfind('[')?;
    let target_start = middle + "](".len();
    let (target, _) = markdown[target_start..].split_once(')')?;
    let (path, anchor) = target.split_once('#').unwrap_or((target, ""));
    let end = target_start + target.len() + ")".len();
    Some(Link { span: start..end, text: &before[start + 1..], path, anchor })
}

/// Whether `markdown` leaves a code block or a code span open.
fn ends_inside_code(markdown: &str) -> bool {
    let paragraph = markdown.rsplit("\n\n").next().unwrap_or_default();
    markdown.matches("```").count() % 2 == 1 || paragraph.matches('`').count() % 2 == 1
}

/// Whether the target of a link in `file` exists, including its anchor.
fn has_target(file: &Path, link: &Link<'_>) -> bool {
    let target =
        if link.path.is_empty() { file.to_owned() } else { file.with_file_name(link.path) };
    if link.anchor.is_empty() {
        return target.exists();
    }
    std::fs::read_to_string(target)
        .is_ok_and(|text| heading_anchors(&text).any(|anchor| anchor == link.anchor))
}

/// Returns the anchors that GitHub and mdBook generate for the headings.
fn heading_anchors(markdown: &str) -> impl Iterator<Item = String> {
    let lines = markdown.split("```").step_by(2).flat_map(str::lines);
    lines.filter(|line| line.starts_with('#')).map(|line| {
        line.trim_start_matches('#')
            .trim()
            .to_lowercase()
            .replace(' ', "-")
            .replace(|c: char| !c.is_alphanumeric() && !"-_".contains(c), "")
    })
}

/// Returns the broken links below `root`, and the pages that `docs/SUMMARY.md` omits.
pub(crate) fn find_problems(root: &Path) -> Result<Vec<String>> {
    let summary = std::fs::read_to_string(root.join("docs/SUMMARY.md"))?;
    let mut problems = Vec::new();
    for file in find_sources(root, "md")? {
        let name = relative_name(&file, root)?;
        let markdown = std::fs::read_to_string(&file)?;
        for link in relative_links(&markdown) {
            if !has_target(&file, &link) {
                let link = &markdown[link.span];
                problems.push(format!("{name}: broken link {link}"));
            }
        }
        if let Some(page) = name.strip_prefix("docs/")
            && page != "SUMMARY.md"
            && !relative_links(&summary).any(|link| page == link.path)
        {
            problems.push(format!("{name}: not in docs/SUMMARY.md"));
        }
    }
    Ok(problems)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{exec, files::Files};

    #[test]
    fn reports_broken_links_and_unlisted_pages() -> Result<()> {
        let page = "# The `a_b` rule?\n\n[ok](#the-a_b-rule) [ok](b.md) [ok](https://x.test/c.md)\n\
            `[code](c.md)` [file](c.md) [anchor](b.md#comment)\n";
        let mut files = Files::default();
        files.add("docs/SUMMARY.md", "- [A](a.md)".into());
        files.add("docs/a.md", page.into());
        files.add("docs/b.md", "```\n# comment\n\n[code](c.md)\n```".into());
        let root = exec::report_dir("link-check")?;
        files.write(&root)?;
        let expected = [
            "docs/a.md: broken link [file](c.md)",
            "docs/a.md: broken link [anchor](b.md#comment)",
            "docs/b.md: not in docs/SUMMARY.md",
        ];
        assert_eq!(find_problems(&root)?, expected);
        Ok(())
    }
}
