//! Finds the line numbers of a file, without reading it from its start for each one.

pub(crate) struct LineIndex<'a> {
    text: &'a str,
    /// The byte offset of each line break.
    breaks: Vec<usize>,
    /// The byte offset of each step of a lesson.
    steps: Vec<usize>,
}

impl<'a> LineIndex<'a> {
    pub(crate) fn new(text: &'a str) -> Self {
        let offsets = |needle: &str| text.match_indices(needle).map(|(at, _)| at).collect();
        Self { text, breaks: offsets("\n"), steps: offsets("[[steps]]") }
    }

    /// The 1-based number of the line with the byte offset `at`.
    pub(crate) fn number_at(&self, at: usize) -> u32 {
        1 + self.breaks.partition_point(|line_break| *line_break < at) as u32
    }

    /// The number of the line on which `step` has the script line `line`, or else on which it
    /// starts.
    pub(crate) fn number_in_step(&self, step: usize, line: &str) -> u32 {
        let start = self.steps.get(step).copied().unwrap_or(0);
        let end = self.steps.get(step + 1).copied().unwrap_or(self.text.len());
        self.number_at(start + self.text[start..end].find(line).unwrap_or(0))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn line_is_searched_only_in_its_step() {
        let index = LineIndex::new("a\n[[steps]]\nheal\n[[steps]]\nheal\ncrash S1");
        assert_eq!([0, 1, 2].map(|at| index.number_at(at)), [1, 1, 2]);
        assert_eq!([0, 1].map(|step| index.number_in_step(step, "heal")), [3, 5]);
        assert_eq!([0, 1].map(|step| index.number_in_step(step, "crash S1")), [2, 6]);
    }
}
