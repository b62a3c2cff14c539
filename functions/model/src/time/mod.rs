//! The clock, and times as people write and read them.

pub mod age;
pub mod clock;
pub mod date;
pub mod duration;
pub mod words;
