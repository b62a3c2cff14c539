//! A cdkd before 0.303.0 does not record `terminationProtection`, so that cannot protect its stacks from Ebb.

use ebb_model::text;

/// What a person has to know of stacks whose states may be too old to show `terminationProtection`. `None` without any.
pub fn note_of_hidden_protection(stacks: &[String]) -> Option<String> {
    let names = text::display(&text::first(stacks, 3, ", "));
    (!stacks.is_empty()).then(|| {
        format!(
            "Ebb cannot see terminationProtection in the state of {names}, because cdkd records it only since 0.303.0. To protect \
             such a stack, deploy it with a newer cdkd, or give it the protect tag"
        )
    })
}
