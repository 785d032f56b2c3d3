//! Warns if stores with these settings can hardly elect a leader. This follows from the time for a
//! vote, the election timeout, and the share of lost messages.

use serde::{Deserialize, Serialize};

use super::Settings;

/// There should be a leader within this time, in milliseconds.
const PATIENCE_MS: u64 = 60_000;
/// The size of a heartbeat or vote on a link, in bytes.
const MESSAGE_BYTES: u64 = 64;
/// A reordered message takes up to this many times the longest latency.
const HELD_BACK: u64 = 6;
/// Probabilities are in millionths.
const ONE: u64 = 1_000_000;
/// There is a warning if the probability of no leader in time is above this.
const DOUBT: u64 = 50;

/// Why there may be no leader for a long time.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, thiserror::Error)]
pub enum ElectionWarning {
    /// Votes take longer than the election timeout.
    #[error("a vote takes up to {vote_ms} ms, but the election timeout is only {timeout_ms} ms")]
    TooSlow {
        /// The longest time until a candidate has its votes, in milliseconds.
        vote_ms: u64,
        /// The shortest election timeout, in milliseconds.
        timeout_ms: u64,
    },
    /// Too many votes are lost.
    #[error("{loss_permille} of 1000 messages are lost, so candidates hardly get enough votes")]
    TooLossy {
        /// Messages lost, in thousandths.
        loss_permille: u64,
    },
    /// Elections are too rare.
    #[error("the first election can take {timeout_ms} ms to begin")]
    TooSeldom {
        /// The longest election timeout, in milliseconds.
        timeout_ms: u64,
    },
}

impl Settings {
    /// Why a cluster with these settings may have no leader in its first minute; `None` if it will
    /// have one.
    #[must_use]
    pub fn election_warning(&self) -> Option<ElectionWarning> {
        let timeout_ms = self.tick_ms * self.election_ticks;
        let sent_ms = match self.bytes_per_ms {
            0 => 0,
            limit => MESSAGE_BYTES.div_ceil(limit),
        };
        let mut way_ms = self.latency_ms_max + sent_ms;
        if self.reorder_permille > 0 {
            way_ms += HELD_BACK * self.latency_ms_max;
        }
        // A vote must wait for the open disk write, and then for its own.
        let reach_ms = 2 * self.disk_ms_max + way_ms;
        let rounds = 1 + u32::from(self.dialect().pre_vote);
        let vote_ms = 2 * reach_ms + 2 * way_ms * u64::from(rounds - 1);
        // The link must have sent a heartbeat and an append before the next heartbeat.
        let is_full = 2 * sent_ms >= self.tick_ms * self.heartbeat_ticks;
        let too_slow = ElectionWarning::TooSlow {
            vote_ms,
            timeout_ms,
        };
        if vote_ms >= timeout_ms || is_full {
            return Some(too_slow);
        }
        let others = self.stores.min(self.replicas).saturating_sub(1);
        // The probability that no other store becomes a candidate before the vote request arrives.
        let alone = power(ONE - reach_ms * ONE / timeout_ms, others);
        let answered = power(ONE - self.loss_permille * 1_000, 2);
        let heard = power(
            at_least(others.div_ceil(2), others, answered),
            rounds.into(),
        );
        let tries = PATIENCE_MS.saturating_sub(timeout_ms / 2) * 2 / (3 * timeout_ms);
        let fails = |wins: u64| power(ONE - wins, tries) > DOUBT;
        if fails(ONE * 9 / 10) {
            let timeout_ms = 2 * timeout_ms;
            Some(ElectionWarning::TooSeldom { timeout_ms })
        } else if fails(alone) {
            Some(too_slow)
        } else if fails(alone * heard / ONE) {
            let loss_permille = self.loss_permille;
            Some(ElectionWarning::TooLossy { loss_permille })
        } else {
            None
        }
    }
}

/// `share` to the power of `times`.
fn power(share: u64, times: u64) -> u64 {
    let mut power = ONE;
    for _ in 0..times {
        power = power * share / ONE;
        if power == 0 {
            break;
        }
    }
    power
}

/// The probability that at least `needed` of `count` independent events happen, if each has the
/// probability `each`.
fn at_least(needed: u64, count: u64, each: u64) -> u64 {
    let exactly = |happen: u64| {
        let ways = (0..happen).fold(1, |ways, nth| ways * (count - nth) / (nth + 1));
        ways * (power(each, happen) * power(ONE - each, count - happen) / ONE)
    };
    (needed..=count).map(exactly).sum::<u64>().min(ONE)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn warning(change: &[(&str, &str)]) -> Option<ElectionWarning> {
        let mut settings = Settings::default();
        for (name, value) in change {
            settings.set(name, value).expect("a sound setting");
        }
        settings.election_warning()
    }

    #[test]
    fn usual_settings_and_mild_trouble_bring_no_warning() {
        for change in [
            &[][..],
            &[("preset", "mit6824")],
            &[("preset", "etcd"), ("stores", "9")],
            &[("loss_permille", "200")],
            &[("latency_ms_max", "100")],
            &[("disk_ms_max", "50")],
            &[("bytes_per_ms", "10")],
            &[("tick_ms", "200")],
        ] {
            assert_eq!(warning(change), None, "{change:?}");
        }
    }

    #[test]
    fn settings_that_elect_nobody_are_told_with_their_reason() {
        use ElectionWarning::{TooLossy, TooSeldom, TooSlow};
        assert!(matches!(warning(&[("tick_ms", "1")]), Some(TooSlow { .. })));
        for late in ["latency_ms_max", "disk_ms_max"] {
            assert!(matches!(warning(&[(late, "600")]), Some(TooSlow { .. })));
        }
        let link = warning(&[("bytes_per_ms", "1")]);
        assert!(matches!(link, Some(TooSlow { .. })));
        let lost = warning(&[("loss_permille", "1000")]);
        assert_eq!(
            lost,
            Some(TooLossy {
                loss_permille: 1_000
            })
        );
        let seldom = warning(&[("tick_ms", "1000"), ("election_ticks", "60")]);
        assert_eq!(
            seldom,
            Some(TooSeldom {
                timeout_ms: 120_000
            })
        );
    }
}
