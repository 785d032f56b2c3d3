//! Formats decimal numbers for SVG and CSS.

/// Formats a number, typically CSS pixels, with at most one decimal place.
#[must_use]
pub fn px(number: f64) -> String {
    decimals(number, 1)
}

/// Rounds `number` to `digits` decimal places and omits trailing zeros.
#[must_use]
pub fn decimals(number: f64, digits: u32) -> String {
    let scale = 10_u64.pow(digits) as f64;
    let rounded = (number * scale).round_ties_even() / scale;
    // Avoid `-0`, and `NaN`, which is not a valid length.
    if rounded == 0.0 || rounded.is_nan() { "0".to_owned() } else { rounded.to_string() }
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
