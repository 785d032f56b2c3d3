//! Detects settings under which a cluster is unlikely to elect a leader, based on the vote
//! round-trip time, the election timeout and the message loss rate.

use serde::{Deserialize, Serialize};

use super::Settings;

/// The time within which a new cluster is expected to elect a leader, in milliseconds.
const ELECTION_DEADLINE_MS: u64 = 60_000;
/// The assumed size of a heartbeat or vote message, in bytes.
const MESSAGE_BYTES: u64 = 64;
/// The maximum extra delay of a reordered message, as a multiple of the maximum latency.
const REORDER_FACTOR: u64 = 6;
/// A probability of 1, in parts per million (ppm). All probabilities in this module are in ppm.
const PPM_SCALE: u64 = 1_000_000;
/// The highest probability of missing [`ELECTION_DEADLINE_MS`] that does not cause a warning, in
/// parts per million.
const MAX_FAILURE_PPM: u64 = 50;

/// A reason why electing a leader may take a long time.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, thiserror::Error)]
pub enum ElectionWarning {
    /// Collecting votes takes longer than the election timeout.
    #[error("a vote takes up to {vote_ms} ms, but the election timeout is only {timeout_ms} ms")]
    TooSlow {
        /// The worst-case time for a candidate to collect its votes, in milliseconds.
        vote_ms: u64,
        /// The minimum election timeout, in milliseconds.
        timeout_ms: u64,
    },
    /// The network drops too many vote requests and responses.
    #[error("{loss_permille} in 1000 messages are lost, so candidates rarely get enough votes")]
    TooLossy {
        /// The message loss rate, in thousandths.
        loss_permille: u64,
    },
    /// The election timeout is so long that too few elections can be attempted in the first minute.
    #[error("the first election can take {timeout_ms} ms to begin")]
    TimeoutTooLong {
        /// The maximum election timeout, in milliseconds.
        timeout_ms: u64,
    },
}

impl Settings {
    /// Returns why a cluster with these settings may have no leader after its first minute, or
    /// `None` if that is very unlikely.
    #[must_use]
    pub fn election_warning(&self) -> Option<ElectionWarning> {
        let timeout_ms = self.tick_ms * self.election_ticks;
        let transmit_ms = match self.bytes_per_ms {
            0 => 0,
            limit => MESSAGE_BYTES.div_ceil(limit),
        };
        let mut one_way_ms = self.latency_ms_max + transmit_ms;
        if self.reorder_permille > 0 {
            one_way_ms += REORDER_FACTOR * self.latency_ms_max;
        }
        // Persisting a vote can take two disk writes: the one in progress, and then the vote's own.
        let request_ms = 2 * self.disk_ms_max + one_way_ms;
        let rounds = 1 + u32::from(self.dialect().pre_vote);
        let vote_ms = 2 * request_ms + 2 * one_way_ms * u64::from(rounds - 1);
        // The link must be able to send a heartbeat and an append in each heartbeat interval.
        let is_saturated = 2 * transmit_ms >= self.tick_ms * self.heartbeat_ticks;
        let too_slow = ElectionWarning::TooSlow { vote_ms, timeout_ms };
        if vote_ms >= timeout_ms || is_saturated {
            return Some(too_slow);
        }
        let others = self.stores.min(self.replicas).saturating_sub(1);
        // The probability that no other store becomes a candidate before the vote request arrives.
        let uncontested = probability_pow(PPM_SCALE - request_ms * PPM_SCALE / timeout_ms, others);
        let round_trip_ok = probability_pow(PPM_SCALE - self.loss_permille * 1_000, 2);
        // The candidate has its own vote.
        let needed = crate::quorum::majority(others as usize + 1) as u64 - 1;
        let quorum_responds = probability_pow(
            binomial_tail_probability(needed, others, round_trip_ok),
            rounds.into(),
        );
        let attempts = ELECTION_DEADLINE_MS.saturating_sub(timeout_ms / 2) * 2 / (3 * timeout_ms);
        let fails = |p_win: u64| probability_pow(PPM_SCALE - p_win, attempts) > MAX_FAILURE_PPM;
        if fails(PPM_SCALE * 9 / 10) {
            Some(ElectionWarning::TimeoutTooLong { timeout_ms: 2 * timeout_ms })
        } else if fails(uncontested) {
            Some(too_slow)
        } else if fails(uncontested * quorum_responds / PPM_SCALE) {
            Some(ElectionWarning::TooLossy { loss_permille: self.loss_permille })
        } else {
            None
        }
    }
}

/// Raises `probability` to the power of `exponent`. Both `probability` and the result are in parts
/// per million.
fn probability_pow(probability: u64, exponent: u64) -> u64 {
    let mut power = PPM_SCALE;
    for _ in 0..exponent {
        power = power * probability / PPM_SCALE;
        if power == 0 {
            break;
        }
    }
    power
}

/// The probability that at least `needed` of `count` independent events happen, if each has the
/// probability `each`.
fn binomial_tail_probability(needed: u64, count: u64, each: u64) -> u64 {
    let exactly = |successes: u64| {
        let combinations =
            (0..successes).fold(1, |combinations, nth| combinations * (count - nth) / (nth + 1));
        combinations
            * (probability_pow(each, successes)
                * probability_pow(PPM_SCALE - each, count - successes)
                / PPM_SCALE)
    };
    (needed..=count).map(exactly).sum::<u64>().min(PPM_SCALE)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn election_warning_with_overrides(overrides: &[(&str, &str)]) -> Option<ElectionWarning> {
        let mut settings = Settings::default();
        for (name, value) in overrides {
            settings.set(name, value).expect("invalid setting");
        }
        settings.election_warning()
    }

    #[test]
    fn reasonable_settings_produce_no_election_warning() {
        for overrides in [
            &[][..],
            &[("preset", "mit6824")],
            &[("preset", "etcd"), ("stores", "9")],
            &[("loss_permille", "200")],
            &[("latency_ms_max", "100")],
            &[("disk_ms_max", "50")],
            &[("bytes_per_ms", "10")],
            &[("tick_ms", "200")],
        ] {
            assert_eq!(election_warning_with_overrides(overrides), None, "{overrides:?}");
        }
    }

    #[test]
    fn election_warning_identifies_the_cause() {
        use ElectionWarning::{TimeoutTooLong, TooLossy, TooSlow};
        assert!(matches!(
            election_warning_with_overrides(&[("tick_ms", "1")]),
            Some(TooSlow { .. })
        ));
        for name in ["latency_ms_max", "disk_ms_max"] {
            assert!(matches!(
                election_warning_with_overrides(&[(name, "600")]),
                Some(TooSlow { .. })
            ));
        }
        let link = election_warning_with_overrides(&[("bytes_per_ms", "1")]);
        assert!(matches!(link, Some(TooSlow { .. })));
        let lossy = election_warning_with_overrides(&[("loss_permille", "1000")]);
        assert_eq!(lossy, Some(TooLossy { loss_permille: 1_000 }));
        let long_timeout =
            election_warning_with_overrides(&[("tick_ms", "1000"), ("election_ticks", "60")]);
        assert_eq!(long_timeout, Some(TimeoutTooLong { timeout_ms: 120_000 }));
    }
}
