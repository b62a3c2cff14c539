//! The parts that all HTML pages have in common: the frame and the style. A page is one file without scripts, fonts or requests.
//! `maud` escapes every text in it.

use ebb_api::tone::Tone;
use ebb_model::text;
use ebb_model::text::sentence;
use maud::{DOCTYPE, Markup, PreEscaped, html};

const STYLE: &str = include_str!("page.css");

/// Returns a whole HTML document with this title and body, Ebb's style, and a policy that forbids scripts and requests.
pub fn page(title: &str, body: &Markup) -> String {
    let page = html! {
        (DOCTYPE)
        html lang="en" {
            head {
                meta charset="utf-8";
                meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'";
                meta name="viewport" content="width=device-width, initial-scale=1";
                meta name="referrer" content="no-referrer";
                title { (title) }
                style { (PreEscaped(STYLE)) }
            }
            body { (body) }
        }
    };
    page.into_string()
}

/// The style of a page for an element with the class `class` in a page of someone else. `more` are rules for that element.
pub fn nested_style(class: &str, dark: bool, more: &str) -> String {
    let scheme = if dark { "dark" } else { "light" };
    format!(".{class} {{\n{}\ncolor-scheme: {scheme};\n{STYLE}\n{more}}}", colours(dark))
}

/// Returns the declarations of the dark or the light colours from the style sheet.
fn colours(dark: bool) -> &'static str {
    let set = if dark { STYLE.split("(prefers-color-scheme: dark) { :root {").nth(1) } else { STYLE.split(":root {").nth(1) };
    set.and_then(|set| set.split('}').next()).unwrap_or_default().trim()
}

/// Returns the top of a page: the name with its badge, the message as a sentence, and the details in small print.
pub fn headline(name: &str, badge: &str, tone: Tone, message: &str, details: &str) -> Markup {
    html! {
        h1 { (name) " " span.badge.(tone.class()) { (badge) } }
        p.lead { (sentence(message)) }
        p.small.soft { (details) }
    }
}

/// A resource's place in the CDK app, to show after its name. People know a resource by it.
pub fn construct_path(path: Option<&str>) -> Markup {
    html! { @if let Some(path) = path { " " span.small.soft { "(" (text::display(path)) ")" } } }
}

/// Returns an HTML list of the first `max` items, with a last item that counts the others.
pub fn bullets<T>(items: &[T], max: usize, show: impl Fn(&T) -> Markup) -> Markup {
    html! { ul {
        @for item in items.iter().take(max) { li { (show(item)) } }
        @if items.len() > max { li { "and " (items.len() - max) " more" } }
    } }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use super::*;

    /// WCAG asks for a contrast of 4.5 between a text and what is behind it.
    #[test]
    fn every_text_can_be_read_in_light_and_dark() {
        let (light, dark) = (values(colours(false)), values(colours(true)));
        assert_eq!(light.keys().collect::<Vec<_>>(), dark.keys().collect::<Vec<_>>());
        for theme in [light, dark] {
            let pairs = [
                ("text", "page"),
                ("text", "card"),
                ("soft", "page"),
                ("soft", "card"),
                ("link", "page"),
                ("link", "card"),
                ("good", "good-back"),
                ("note", "note-back"),
                ("bad", "bad-back"),
                ("bad", "page"),
                ("inside", "slow"),
                ("inside", "left"),
            ];
            for (text, back) in pairs {
                let contrast = contrast(theme[text], theme[back]);
                assert!(contrast >= 4.5, "{text} on {back}: {contrast:.2}");
            }
        }
    }

    fn values(css: &str) -> BTreeMap<&str, u32> {
        let declarations = css.split([';', '{']).filter_map(|line| line.trim().strip_prefix("--")?.split_once(": #"));
        declarations.map(|(name, colour)| (name, u32::from_str_radix(colour, 16).unwrap())).collect()
    }

    fn contrast(one: u32, other: u32) -> f64 {
        let channel = |colour: u32, shift: u32| {
            let value = f64::from(colour >> shift & 0xff) / 255.0;
            if value <= 0.040_45 { value / 12.92 } else { ((value + 0.055) / 1.055).powf(2.4) }
        };
        let luminance = |c| 0.2126 * channel(c, 16) + 0.7152 * channel(c, 8) + 0.0722 * channel(c, 0);
        let (one, other) = (luminance(one) + 0.05, luminance(other) + 0.05);
        one.max(other) / one.min(other)
    }
}
