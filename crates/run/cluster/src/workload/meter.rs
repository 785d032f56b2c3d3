//! Measures the throughput, latency and batch size of the user's workload. Measuring does not
//! affect the simulation.

use std::collections::VecDeque;

use frames::workload::{LoadFrame, LoadSample, MAX_FRAME_SAMPLES, SAMPLE_INTERVAL_US, Workload};
use types::time::VirtualTime;

#[derive(Debug, Clone, Default)]
pub(crate) struct LoadMeter {
    running: Option<Workload>,
    done: u64,
    samples: VecDeque<LoadSample>,
    /// The sample for the current interval. Its percentiles are set when the interval ends.
    open: LoadSample,
    /// The latencies of the operations acknowledged in the current interval.
    latencies_us: Vec<u64>,
}

impl LoadMeter {
    /// Records that a workload started or stopped.
    pub(crate) fn set_workload(&mut self, now: VirtualTime, workload: Option<Workload>) {
        self.close_elapsed_samples(now);
        self.running = workload;
    }

    pub(crate) const fn is_running(&self) -> bool {
        self.running.is_some()
    }

    /// Records an acknowledged operation.
    pub(crate) fn record_acknowledgment(&mut self, now: VirtualTime, latency_us: u64) {
        self.sample_at(now).done += 1;
        self.done += 1;
        self.latencies_us.push(latency_us);
    }

    /// The open sample, for the caller to increment its counters.
    pub(crate) fn sample_at(&mut self, now: VirtualTime) -> &mut LoadSample {
        self.close_elapsed_samples(now);
        &mut self.open
    }

    pub(crate) fn frame(&mut self, now: VirtualTime) -> LoadFrame {
        self.close_elapsed_samples(now);
        LoadFrame {
            running: self.running,
            done: self.done,
            samples: self.samples.iter().copied().collect(),
        }
    }

    /// Closes the samples that have ended by `now`. A sample with no acknowledged operation is kept
    /// only while a workload runs.
    fn close_elapsed_samples(&mut self, now: VirtualTime) {
        let current = now.get() / SAMPLE_INTERVAL_US;
        if self.open.number == current {
            return;
        }
        while self.open.number < current && (self.running.is_some() || self.open.done > 0) {
            let mut sample = std::mem::take(&mut self.open);
            self.latencies_us.sort();
            sample.p50_us = percentile(&self.latencies_us, 50);
            sample.p99_us = percentile(&self.latencies_us, 99);
            self.latencies_us.clear();
            if self.samples.len() == MAX_FRAME_SAMPLES {
                self.samples.pop_front();
            }
            self.samples.push_back(sample);
            self.open.number = sample.number + 1;
        }
        self.open = LoadSample { number: current, ..LoadSample::default() };
    }
}

/// The nearest-rank percentile of an ascending list, or 0 if the list is empty.
fn percentile(sorted: &[u64], percent: usize) -> u64 {
    let rank = (sorted.len() * percent).div_ceil(100);
    sorted.get(rank.saturating_sub(1)).copied().unwrap_or(0)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// An instant within the sample `number`.
    const fn at(number: u64) -> VirtualTime {
        VirtualTime::new(number * SAMPLE_INTERVAL_US + 1)
    }

    #[test]
    fn empty_samples_are_kept_only_while_workload_runs() {
        let mut meter = LoadMeter::default();
        meter.set_workload(at(10), Some(Workload::default()));
        meter.record_acknowledgment(at(10), 4_000);
        meter.record_acknowledgment(at(10), 8_000);
        meter.set_workload(at(12), None);
        meter.record_acknowledgment(at(20), 9_000);
        let frame = meter.frame(at(99));
        let samples = frame.samples.iter();
        let samples = samples.map(|sample| (sample.number, sample.done, sample.p50_us));
        assert!(samples.eq([(10, 2, 4_000), (11, 0, 0), (20, 1, 9_000)]));
        assert_eq!((frame.done, frame.running), (3, None));
    }

    #[test]
    fn percentiles_use_nearest_rank_per_sample() {
        let mut meter = LoadMeter::default();
        for latency_us in (1..=200).rev() {
            meter.record_acknowledgment(at(0), latency_us);
        }
        for latency_us in [900, 7, 8] {
            meter.record_acknowledgment(at(1), latency_us);
        }
        let samples = meter.frame(at(2)).samples;
        let percentiles = samples.iter().map(|sample| (sample.p50_us, sample.p99_us));
        assert!(percentiles.eq([(100, 198), (8, 900)]));
    }

    #[test]
    fn batch_size_excludes_intervals_before_workload() {
        let mut meter = LoadMeter::default();
        meter.sample_at(at(1)).entries += 1_000;
        meter.set_workload(at(2), Some(Workload::default()));
        for entries in [10, 11, 11] {
            meter.sample_at(at(2)).entries += entries;
            meter.sample_at(at(2)).log_writes += 1;
        }
        let samples = meter.frame(at(4)).samples;
        let sizes = samples.iter().map(LoadSample::batch_size);
        assert!(sizes.eq([Some(11), None]));
    }
}
