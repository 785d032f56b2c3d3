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
    let scale = 10_u64.pow(digits);
    let scaled = (number.abs() * scale as f64).round_ties_even() as u64;
    let (whole, mut fraction, mut digits) = (scaled / scale, scaled % scale, digits as usize);
    let sign = if number < 0.0 && scaled > 0 { "-" } else { "" };
    if fraction == 0 {
        return format!("{sign}{whole}");
    }
    while fraction.is_multiple_of(10) {
        fraction /= 10;
        digits -= 1;
    }
    format!("{sign}{whole}.{fraction:0digits$}")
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
        ] {
            assert_eq!(decimals(number, digits), text);
        }
    }
}
