//! Measures the throughput and latency of the user's workload. Measuring does not affect the
//! simulation.

use std::collections::VecDeque;

use types::{
    time::VirtualTime,
    workload::{LoadFrame, LoadSample, MAX_FRAME_SAMPLES, SAMPLE_INTERVAL_US, Workload},
};

#[derive(Debug, Clone, Default)]
pub(crate) struct LoadMeter {
    running: Option<Workload>,
    done: u64,
    samples: VecDeque<LoadSample>,
    /// The sample for the current interval. Until the interval ends, its `latency_us` holds the
    /// total latency, not the mean.
    open: LoadSample,
}

impl LoadMeter {
    /// Records that a workload started or stopped.
    pub(crate) fn set_workload(&mut self, now: VirtualTime, workload: Option<Workload>) {
        self.close_elapsed_samples(now);
        self.running = workload;
    }

    /// Records an acknowledged operation.
    pub(crate) fn record_acknowledgment(&mut self, now: VirtualTime, latency_us: u64) {
        self.close_elapsed_samples(now);
        self.done += 1;
        self.open.done += 1;
        self.open.latency_us += latency_us;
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
        while self.open.number < current && (self.running.is_some() || self.open.done > 0) {
            let sample = std::mem::take(&mut self.open);
            let latency_us = sample.latency_us / u64::from(sample.done.max(1));
            if self.samples.len() == MAX_FRAME_SAMPLES {
                self.samples.pop_front();
            }
            self.samples.push_back(LoadSample {
                latency_us,
                ..sample
            });
            self.open.number = sample.number + 1;
        }
        self.open.number = current;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn empty_samples_are_kept_only_while_workload_runs() {
        let at = |samples: u64| VirtualTime::new(samples * SAMPLE_INTERVAL_US + 1);
        let mut meter = LoadMeter::default();
        meter.set_workload(at(10), Some(Workload::default()));
        meter.record_acknowledgment(at(10), 4_000);
        meter.record_acknowledgment(at(10), 8_000);
        meter.set_workload(at(12), None);
        meter.record_acknowledgment(at(20), 9_000);
        let frame = meter.frame(at(99));
        let samples = frame.samples.iter();
        let samples = samples.map(|sample| (sample.number, sample.done, sample.latency_us));
        assert!(samples.eq([(10, 2, 6_000), (11, 0, 0), (20, 1, 9_000)]));
        assert_eq!((frame.done, frame.running), (3, None));
    }
}
