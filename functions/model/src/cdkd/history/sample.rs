//! Chooses the old versions of a state that are worth reading. cdkd writes one for each resource that a deployment changes, so
//! 25 pushes leave about a hundred.
//!
//! A state shrinks when it loses a resource. For example, of versions with 3, 4, 5, 4 and 6 kB, the third is a *peak*: it has what
//! the fourth has lost. A replacement need not change the size, so other versions are read too while there is room.
//!
//! Nearly every push makes a peak: cdkd saves an updated resource without its `observedProperties`, and adds them in its last save.

/// Up to so many versions, Ebb also reads those that are no peaks.
const USUAL: usize = 24;
/// A request takes its time even for a tiny version, and a plan has a minute.
const LEAST_BYTES: u64 = 32 << 10;

/// An old version of a state.
#[derive(Clone, Copy, Debug)]
pub struct Sizes {
    /// 0 if no version comes directly before it.
    pub before: u64,
    pub own: u64,
    /// 0 if the state was deleted next.
    pub after: u64,
}

#[derive(Debug, Default)]
pub struct Sample {
    /// Positions among the versions, sorted.
    pub chosen: Vec<usize>,
    /// Whether a peak is missing.
    pub is_cut: bool,
    /// The cost of the chosen ones. A tiny version counts as a small one.
    pub bytes: u64,
}

/// Chooses the versions to read: first the peaks, then others at even distances.
/// `versions` are the oldest first. Those of one state follow each other. The sample costs at most `most_bytes`.
pub fn sample(versions: &[Sizes], most_bytes: u64) -> Sample {
    let mut peaks = Vec::new();
    let mut others = Vec::new();
    for (position, Sizes { before, own, after }) in versions.iter().copied().enumerate() {
        if before == 0 || after == 0 || own >= before && own > after {
            peaks.push(position);
        } else {
            others.push(position);
        }
    }
    let room = USUAL.saturating_sub(peaks.len()).min(others.len());
    let spread = (1..=room).map(|n| others[n * others.len() / room - 1]);
    let mut sample = Sample::default();
    for (n, position) in in_turns(&peaks, versions).into_iter().chain(spread).enumerate() {
        let cost = versions[position].own.max(LEAST_BYTES);
        if sample.bytes + cost <= most_bytes {
            sample.bytes += cost;
            sample.chosen.push(position);
        } else if n < peaks.len() {
            sample.is_cut = true;
        }
    }
    sample.chosen.sort_unstable();
    sample
}

/// The peaks in an order whose every beginning is spread over all states, and over the whole life of each. The states take turns,
/// and eight peaks of one come in the order 0, 4, 2, 6, 1, 5, 3, 7.
fn in_turns(peaks: &[usize], versions: &[Sizes]) -> Vec<usize> {
    let mut turns = Vec::new();
    for state_peaks in peaks.chunk_by(|_, next| versions[*next].before > 0) {
        let mut numbers: Vec<usize> = (0..state_peaks.len()).collect();
        numbers.sort_by_key(|number| number.reverse_bits());
        for (turn, number) in numbers.into_iter().enumerate() {
            turns.push((turn, state_peaks[number]));
        }
    }
    turns.sort_unstable();
    turns.into_iter().map(|(_, position)| position).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    const MOST_BYTES: u64 = 256 << 20;

    fn sample_sizes(sizes: impl Iterator<Item = u64>) -> Sample {
        let sizes: Vec<u64> = [0].into_iter().chain(sizes).collect();
        sample(&Vec::from_iter(sizes.windows(3).map(|at| Sizes { before: at[0], own: at[1], after: at[2] })), MOST_BYTES)
    }

    #[test]
    fn a_short_history_is_read_whole() {
        assert_eq!(sample_sizes([3, 4, 5, 4, 6, 6].into_iter()).chosen, [0, 1, 2, 3, 4]);
    }

    #[test]
    fn of_a_long_history_the_oldest_the_newest_and_every_peak_are_read() {
        let sample = sample_sizes((0..1000).map(|n| if n == 333 { 9000 } else { 100 + n }));
        assert!([0, 333, 998].iter().all(|position| sample.chosen.contains(position)), "{sample:?}");
        assert_eq!((sample.chosen.len(), sample.is_cut), (24, false));
    }

    /// cdkd 0.284.40 wrote these sizes for a push that changed the code of three functions.
    fn pushes(count: usize) -> Vec<Sizes> {
        let sizes = [vec![0, 282_739], [281_728, 280_717, 279_706, 282_739].repeat(count)].concat();
        sizes.windows(3).map(|at| Sizes { before: at[0], own: at[1], after: at[2] }).collect()
    }

    #[test]
    fn every_push_is_read_up_to_256_mib() {
        for (count, read, is_cut) in [(250, 250, false), (949, 949, false), (950, 949, true)] {
            let sample = sample(&pushes(count), MOST_BYTES);
            assert_eq!((sample.chosen.len(), sample.is_cut), (read, is_cut));
        }
    }

    #[test]
    fn beyond_that_the_choice_is_spread_over_all_pushes_of_all_states() {
        let versions = [pushes(1000), pushes(1000), pushes(1000), pushes(3)].concat();
        let read: Vec<usize> = sample(&versions, MOST_BYTES).chosen.iter().map(|position| position / 4).collect();
        assert_eq!(read.windows(2).map(|pair| pair[1] - pair[0]).max(), Some(4));
        assert!(read.starts_with(&[0]) && read.ends_with(&[3000, 3001, 3002]), "{read:?}");
    }
}
