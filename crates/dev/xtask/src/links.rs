//! Checks the relative links and anchors in all Markdown files, and that the book lists every page.

use std::ops::Range;
use std::path::Path;

use anyhow::Result;

use crate::files::find_sources;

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
    markdown.match_indices("](").filter_map(|(middle, _)| {
        let (before, after) = (&markdown[..middle], &markdown[middle + 2..]);
        let (start, (target, _)) = (before.rfind('[')?, after.split_once(')')?);
        let paragraph = before.rsplit("\n\n").next()?;
        let in_code =
            before.matches("```").count() % 2 == 1 || paragraph.matches('`').count() % 2 == 1;
        let (path, anchor) = target.split_once('#').unwrap_or((target, ""));
        (!in_code && !path.contains(':')).then(|| Link {
            span: start..middle + target.len() + 3,
            text: &before[start + 1..],
            path,
            anchor,
        })
    })
}

/// Returns the anchors that GitHub and mdBook generate for the headings.
fn heading_anchors(markdown: &str) -> impl Iterator<Item = String> {
    let lines = markdown.split("```").step_by(2).flat_map(str::lines);
    lines.filter(|line| line.starts_with('#')).map(|line| {
        let title = line.trim_start_matches('#').trim().to_lowercase();
        let title = title.replace(' ', "-");
        title.replace(|c: char| !c.is_alphanumeric() && !"-_".contains(c), "")
    })
}

/// Returns the broken links below `root`, and the pages that `docs/SUMMARY.md` omits.
pub(crate) fn find_problems(root: &Path) -> Result<Vec<String>> {
    let summary = std::fs::read_to_string(root.join("docs/SUMMARY.md"))?;
    let mut problems = Vec::new();
    for file in find_sources(root, "md")? {
        let name = file.strip_prefix(root)?;
        let markdown = std::fs::read_to_string(&file)?;
        for link in relative_links(&markdown) {
            let target = match link.path {
                "" => file.clone(),
                path => file.with_file_name(path),
            };
            let has_anchor =
                |text: String| heading_anchors(&text).any(|anchor| anchor == link.anchor);
            let is_valid = match link.anchor {
                "" => target.exists(),
                _ => std::fs::read_to_string(target).is_ok_and(has_anchor),
            };
            if !is_valid {
                let link = &markdown[link.span];
                problems.push(format!("{}: broken link {link}", name.display()));
            }
        }
        if let Ok(page) = name.strip_prefix("docs")
            && page != "SUMMARY.md"
            && !relative_links(&summary).any(|link| page == link.path)
        {
            problems.push(format!("{}: not in docs/SUMMARY.md", name.display()));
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
