//! Finds the name that a person probably meant.

/// How similar two names must be, from 0 to 1.
const ALIKE: f64 = 0.85;
/// Longer names are compared by their beginning.
const MAX_LENGTH: usize = 64;

/// The known names that are similar to `name`, the most similar one first. Case, hyphens and the like do not count.
/// A name with other numbers is never similar: `Preview-102` is somebody else's stack, not a misspelt `Preview-101`.
pub fn nearest<'a>(name: &str, known: impl IntoIterator<Item = &'a str>) -> Vec<&'a str> {
    let plain = |name: &str| name.chars().filter(|c| c.is_alphanumeric()).take(MAX_LENGTH).collect::<String>().to_lowercase();
    let known = known.into_iter().filter(|other| numbers(name).eq(numbers(other)));
    let plain_name = plain(name);
    let likeness = known.map(|other| (strsim::jaro_winkler(&plain_name, &plain(other)), other));
    let mut alike: Vec<(f64, &str)> = likeness.filter(|(likeness, _)| *likeness >= ALIKE).collect();
    alike.sort_by(|a, b| b.0.total_cmp(&a.0));
    alike.into_iter().map(|(_, other)| other).collect()
}

/// Returns each run of digits in a name.
pub(super) fn numbers(name: &str) -> impl Iterator<Item = &str> {
    name.split(|c: char| !c.is_ascii_digit()).filter(|number| !number.is_empty())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_nearest_name_comes_first() {
        let stacks = ["Payments", "OrdersApi", "Dev-Orders-Api", "OrdersApp"];
        assert_eq!(nearest("orders-api", stacks), ["OrdersApi", "OrdersApp"]);
        assert_eq!(nearest("Dev/Orders/Api", stacks)[0], "Dev-Orders-Api");
        assert_eq!(nearest("Warehouse", stacks), [""; 0]);
    }

    #[test]
    fn a_name_with_other_numbers_is_not_similar() {
        let others = ["Preview-102", "Preview-1010", "Preview-10", "Preview-10-1", "Preview", "preview102", "Preview-102-Api"];
        assert_eq!(nearest("Preview-101", others), [""; 0]);
        assert_eq!(nearest("Preview", ["Preview-1", "Preview2"]), [""; 0]);
        assert_eq!(nearest("previw101", ["Preview-102", "Preview-101"]), ["Preview-101"]);
    }
}
