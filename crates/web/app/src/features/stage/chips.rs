//! A store's replicas, beside the store on the ring.

use app_logic::features::stage::ReplicaChip;
use ui::Icon;
use yew::prelude::*;

use crate::features::regions::region_class;

/// The widths in pixels of a chip with the region's name, of one without, and of the count.
const NAMED_WIDTH: f64 = 44.0;
const PLAIN_WIDTH: f64 = 8.0;
const COUNT_WIDTH: f64 = 28.0;

#[derive(Properties, PartialEq)]
pub(super) struct ReplicaChipsProps {
    pub chips: Vec<ReplicaChip>,
    pub width: f64,
}

/// Drops the names, and then counts the remaining chips, to fit into `width`.
#[component]
pub(super) fn ReplicaChips(ReplicaChipsProps { chips, width }: &ReplicaChipsProps) -> Html {
    let fits = |chip_width: f64| chips.len() as f64 * chip_width <= *width;
    let has_names = fits(NAMED_WIDTH);
    let shown = if fits(PLAIN_WIDTH) {
        chips.len()
    } else {
        ((width - COUNT_WIDTH) / PLAIN_WIDTH) as usize
    };
    html! {
        <span class={classes!("chips", has_names.then_some("chips--named"))}>
            for chip in chips.iter().take(shown) {
                <span title={chip.region.to_string()} data-testid="chip" class={classes!(
                    "chips__chip",
                    region_class(chip.color),
                    chip.is_leader.then_some("chips__chip--leader"),
                )}>
                    if has_names {
                        if chip.is_leader {
                            <Icon name="crown" />
                        }
                        { chip.region.to_string() }
                    }
                </span>
            }
            if shown < chips.len() {
                { format!("+{}", chips.len() - shown) }
            }
        </span>
    }
}
