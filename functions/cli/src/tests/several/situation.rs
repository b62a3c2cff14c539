//! What a person runs, and what that command meets.

use std::fmt;
use std::time::Duration;

use ebb_tests::team::{API, DATA, InstalledEbb, LockHolder, Obstacle, Preview, STACKS, Ties, WEB};

use super::session::{Ran, Session};

/// The stacks have this in common, so the tables leave it out.
pub(super) const PREFIX: &str = "Preview-42-";

const LOCKS: [&[&str]; 5] = [&[], &[DATA], &[API], &[WEB], &[DATA, API]];
const MODES: [Mode; 4] = [Mode::Plan, Mode::Ask, Mode::Yes, Mode::WaitRunsOut];

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Mode {
    Plan,
    Ask,
    Yes,
    WaitRunsOut,
    SweepByAge,
}

#[derive(Clone, Copy, Debug)]
pub(super) struct Situation {
    pub(super) ties: Ties,
    /// A deployment holds the lock of each of these.
    pub(super) locked: &'static [&'static str],
    pub(super) mode: Mode,
    pub(super) obstacle: Obstacle,
    pub(super) kept: Option<&'static str>,
    /// Whether an earlier `ebb destroy` of the three stacks has met the obstacle, when none was locked.
    pub(super) is_second_try: bool,
}

/// A situation after its command has ended and the mails have arrived.
pub(super) struct Played {
    pub(super) session: Session,
    pub(super) ran: Ran,
    /// They still work.
    pub(super) holders: Vec<LockHolder>,
    pub(super) mails: Vec<String>,
    /// The ARNs of the teardowns and dry runs that came before the command.
    pub(super) earlier: Vec<String>,
}

impl Situation {
    pub(super) fn new(ties: Ties, locked: &'static [&'static str], mode: Mode) -> Situation {
        Situation { ties, locked, mode, obstacle: Obstacle::None, kept: None, is_second_try: false }
    }

    /// Each set of locks in each mode.
    pub(super) fn with_ties(ties: Ties) -> Vec<Situation> {
        let mut all = Vec::new();
        for locked in LOCKS {
            all.extend(MODES.map(|mode| Situation::new(ties, locked, mode)));
        }
        all
    }

    /// A guard, a keep or a failed delete, without a lock and with one. The sweeps come last.
    pub(super) fn with_other_ends() -> Vec<Situation> {
        let mut all = Vec::new();
        for locked in [&[][..], &[WEB]] {
            for mode in [Mode::Plan, Mode::Ask, Mode::Yes] {
                all.push(Situation { obstacle: Obstacle::FullBucket(DATA), ..Situation::new(Ties::Import, locked, mode) });
            }
            all.push(Situation { kept: Some(API), ..Situation::new(Ties::Use, locked, Mode::Yes) });
        }
        let partial = Situation { obstacle: Obstacle::DeniedTable(WEB), ..Situation::new(Ties::Use, &[], Mode::Yes) };
        all.push(partial);
        all.push(Situation { locked: &[DATA], is_second_try: true, ..partial });

        all.push(Situation::new(Ties::Use, &[DATA], Mode::SweepByAge));
        all.push(Situation { obstacle: Obstacle::ProtectedTable(WEB), ..Situation::new(Ties::Use, &[], Mode::SweepByAge) });
        all.push(Situation { obstacle: Obstacle::FullBucket(DATA), ..Situation::new(Ties::Import, &[], Mode::SweepByAge) });
        all
    }

    fn command(&self) -> String {
        let stacks = STACKS.join(" ");
        match self.mode {
            Mode::Plan => format!("ebb plan {stacks}"),
            Mode::Ask => format!("ebb destroy {stacks}"),
            Mode::Yes => format!("ebb destroy {stacks} --yes"),
            Mode::WaitRunsOut => format!("ebb destroy {stacks} --yes --lock-wait 2"),
            Mode::SweepByAge => format!("ebb sweep '{PREFIX}*' --older-than 3d --yes"),
        }
    }

    /// Runs the command with these further `flags`, in a new account.
    pub(super) async fn play(&self, flags: &str) -> Played {
        // The names of the executions are random.
        fastrand::seed(1);
        let preview = Preview::deployed(self.ties);
        let session = Session { ebb: InstalledEbb::new(&preview, self.obstacle), preview };
        if let Some(stack) = self.kept {
            let ran = session.run(&format!("ebb keep {stack} --for 7d")).await;
            assert_eq!(ran.exit_code, 0, "{}", ran.text);
        }
        if self.is_second_try {
            session.run(&self.command()).await;
            session.preview.wait(Duration::from_mins(10)).await;
            session.ebb.mails();
        }
        let earlier = session.ebb.executions("teardown").into_iter().map(|one| one.execution).collect();

        let line = format!("{} {flags}", self.command());
        let (holders, ran) = if self.mode == Mode::SweepByAge {
            futures::join!(self.lock_during_sweep(&session), session.run(&line))
        } else {
            (self.lock(&session).await, session.run(&line).await)
        };
        session.preview.wait(Duration::from_mins(5)).await;
        let mails = session.ebb.mails();
        Played { session, ran, holders, mails, earlier }
    }

    async fn lock(&self, session: &Session) -> Vec<LockHolder> {
        let mut holders = Vec::new();
        for stack in self.locked {
            holders.push(session.preview.begin(stack).await);
        }
        holders
    }

    /// A sweep by age does not choose a stack whose deployment has begun. So this one begins with the first teardown.
    async fn lock_during_sweep(&self, session: &Session) -> Vec<LockHolder> {
        let deadline = session.preview.now() + Duration::from_mins(1);
        while !self.locked.is_empty() && session.ebb.executions("teardown").is_empty() {
            assert!(session.preview.now() < deadline, "the sweep has started no teardown");
            session.preview.wait(Duration::from_millis(100)).await;
        }
        self.lock(session).await
    }
}

impl fmt::Display for Situation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut facts = vec![format!("ties: {:?}", self.ties)];
        if !self.locked.is_empty() {
            facts.push(format!("locked: {}", self.locked.join(" ")));
        }
        if self.obstacle != Obstacle::None {
            facts.push(format!("{:?}", self.obstacle).replace('"', ""));
        }
        facts.extend(self.kept.map(|stack| format!("kept: {stack}")));
        if self.is_second_try {
            facts.push("second try".to_owned());
        }
        f.write_str(&format!("{} ({})", self.command(), facts.join(", ")).replace(PREFIX, ""))
    }
}
