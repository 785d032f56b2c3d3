//! Formats decimal numbers for SVG and CSS.
//!
//! The standard library's exact float formatting adds a lot of code, and rendering does not need
//! that precision.

/// Formats a number, typically CSS pixels, with at most one decimal place.
#[must_use]
pub fn px(number: f64) -> String {
    decimals(number, 1)
}

/// Rounds `number` to `digits` decimal places and omits trailing zeros.
#[must_use]
pub fn decimals(number: f64, digits: u32) -> String {
    let mut text = String::new();
    push_decimals(&mut text, number, digits);
    text
}

/// Like [`decimals`], but appends to `text`.
pub fn push_decimals(text: &mut String, number: f64, digits: u32) {
    let scale = 10_u64.pow(digits);
    let mut rest = (number.abs() * scale as f64).round_ties_even() as u64;
    if number < 0.0 && rest > 0 {
        text.push('-');
    }
    let mut place = scale;
    while rest / place >= 10 {
        place *= 10;
    }
    while place >= scale || rest > 0 {
        if place == scale / 10 {
            text.push('.');
        }
        text.push(char::from(b'0' + (rest / place) as u8));
        rest %= place;
        place /= 10;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn decimals_rounds_and_trims_zeros() {
        for (number, digits, text) in [
            (0.0, 1, "0"),
            (12.0, 1, "12"),
            (12.34, 1, "12.3"),
            (-0.04, 1, "0"),
            (-7.5, 1, "-7.5"),
            (0.999, 2, "1"),
            (0.5, 4, "0.5"),
            (3.025_04, 4, "3.025"),
            (1_234.056, 2, "1234.06"),
            (99.7, 0, "100"),
            (-1_000.05, 2, "-1000.05"),
        ] {
            assert_eq!(decimals(number, digits), text);
        }
    }
}
