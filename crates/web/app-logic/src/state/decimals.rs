//! Fractions as text, for pictures and styles.
//!
//! The standard library writes any fraction exactly. Its code for that is large, and no screen
//! shows so many digits.

/// A length in CSS pixels, or another number of which tenths are enough.
#[must_use]
pub fn px(number: f64) -> String {
    decimals(number, 1)
}

/// `number`, rounded to this many decimals. Zeros at the end are left out.
#[must_use]
pub fn decimals(number: f64, digits: u32) -> String {
    let one = 10_u64.pow(digits);
    let all = (number.abs() * one as f64).round_ties_even() as u64;
    let (whole, mut rest, mut digits) = (all / one, all % one, digits as usize);
    let sign = if number < 0.0 && all > 0 { "-" } else { "" };
    if rest == 0 {
        return format!("{sign}{whole}");
    }
    while rest.is_multiple_of(10) {
        rest /= 10;
        digits -= 1;
    }
    format!("{sign}{whole}.{rest:0digits$}")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn fractions_are_rounded_and_short() {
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
