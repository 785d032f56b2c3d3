//! The map's grid, which handles the pointer and the keyboard for all of its cells.

use std::rc::Rc;

use app_logic::{
    Msg,
    features::{
        logs::Direction,
        map::{ColumnSizes, GridPosition, MapControls, RegionGrid},
        stage::{Rect, Selection},
    },
};
use i18n::key;
use types::id::{RegionId, StoreId};
use wasm_bindgen::JsCast;
use web_sys::{Element, HtmlElement};
use yew::prelude::*;

use super::{
    footer::MapLegend,
    parties::{RecordRow, RequestRow},
    rows::{HeaderRow, StoreRow},
};
use crate::{
    features::stage::ToolPrompt,
    hooks::{Size, use_element_size, use_media_query, use_selector, use_translation},
};

/// The heights in pixels that the stylesheet's sizes of a row need.
const HEADER_HEIGHT: f64 = 48.0;
const PARTY_HEIGHT: f64 = 24.0;
const REQUEST_HEIGHT: f64 = 22.0;
/// In a map that is narrower than [`ONE_LINE_WIDTH`], the request takes two lines.
const WRAPPED_REQUEST_HEIGHT: f64 = 32.0;
const MIN_ROW_HEIGHT: f64 = 26.0;
const CROWDED_HEADER_HEIGHT: f64 = 28.0;
const CROWDED_ROW_HEIGHT: f64 = 19.0;
const TWO_LINE_HEIGHT: f64 = 42.0;
const THREE_LINE_HEIGHT: f64 = 60.0;
const LARGE_HEIGHT: f64 = 68.0;
/// Large text also needs a map of this width.
const LARGE_WIDTH: f64 = 960.0;
const ONE_LINE_WIDTH: f64 = 600.0;
const PROMPT_HEIGHT: f64 = 52.0;

#[derive(Properties, PartialEq)]
pub struct RegionMapProps {
    /// Receives what the user does. Without it, the map is only a picture.
    #[prop_or_default]
    pub onaction: Option<Callback<Msg>>,
}

/// Draws the displayed frame at the size of the parent element.
#[component]
pub fn RegionMap(RegionMapProps { onaction }: &RegionMapProps) -> Html {
    let t = use_translation();
    let viewport = use_node_ref();
    let size = use_element_size(&viewport);
    let is_touch = use_media_query("(pointer: coarse)");
    let count = *use_selector(|page| page.cluster().frame.map_or(0, |frame| frame.regions.len()));
    let sizes = ColumnSizes::new(size.width, count, is_touch);
    let detail = sizes.detail();
    let grid = use_selector(move |page| {
        page.cluster().frame.map(|frame| RegionGrid::new(frame, detail)).unwrap_or_default()
    });
    let is_interactive = onaction.is_some();
    let selection =
        use_selector(
            move |page| {
                if is_interactive { Selection::new(page) } else { Selection::default() }
            },
        );
    let has_scheduler = *use_selector(|page| {
        MapControls::new(page).is_some_and(|controls| controls.scheduler.is_some())
    });
    let cursor = use_state_eq(|| None);
    let tab_stop = grid.tab_stop(*cursor);
    use_effect_with((grid.shown_region(), sizes), {
        let viewport = viewport.clone();
        move |(region, sizes)| reveal_column(&viewport, *region, sizes)
    });

    let input = Input {
        grid: Rc::clone(&grid),
        selection: Rc::clone(&selection),
        viewport: viewport.clone(),
        cursor: cursor.setter(),
        onaction: onaction.clone().unwrap_or_default(),
    };
    let prompt = selection.prompt.as_ref();
    let preview = prompt.map(|prompt| &prompt.preview).filter(|sides| !sides.is_empty());
    let side = |index: usize| match preview {
        Some(sides) => sides.iter().position(|side| side.stores.contains(&grid.rows[index].store)),
        None => grid.rows[index].side,
    };
    let rows = grid.rows.iter().enumerate().map(|(index, row)| {
        let is_selected = match prompt {
            Some(prompt) => prompt.chosen.contains(&row.store),
            None => selection.store == Some(row.store),
        };
        html! {
            <StoreRow key={row.store.get()} row={row} {is_selected}
                is_below_cut={index > 0 && side(index) != side(index - 1)}
                refusal={prompt.and_then(|prompt| prompt.refusal(row.store))}
                tab_stop={(tab_stop.store == Some(row.store)).then_some(tab_stop)} />
        }
    });
    let has_empty_cell =
        grid.rows.iter().flat_map(|row| &row.cells).any(|cell| cell.replica.is_none());

    html! {
        <section id="stage" class={classes!("map", size_class(size, &grid))}
            aria-label={t.t(key!("stage-label"))} data-testid="map">
            <div ref={viewport} class="map__viewport">
                <div role="grid" class="map__grid" aria-label={t.t(key!("map-label"))}
                    aria-multiselectable="true" style={column_template(&grid, &sizes)}
                    onclick={input.listener(Input::on_click)}
                    oncontextmenu={input.listener(Input::on_context_menu)}
                    onkeydown={input.listener(Input::on_key)}>
                    <HeaderRow columns={&grid.columns}
                        tab_stop={tab_stop.region.filter(|_| tab_stop.store.is_none())} />
                    <RecordRow name={t.t(key!("stage-client"))} test_id="map-client"
                        cells={&grid.client} />
                    <RequestRow />
                    { for rows }
                    if let Some(cells) = &grid.scheduler {
                        <RecordRow name={t.t(key!("scheduler-title"))} test_id="map-records"
                            {cells} />
                    }
                </div>
            </div>
            <div class="map__footer">
                if let Some(prompt) = prompt {
                    <div class="map__prompt">
                        <ToolPrompt prompt={prompt.clone()} onaction={&input.onaction}
                            rect={Rect::new(0.0, 0.0, size.width, PROMPT_HEIGHT)} />
                    </div>
                } else {
                    <MapLegend {detail} regions={grid.columns.len()} roles={grid.roles()}
                        without_quorum={grid.without_quorum()}
                        can_move={is_interactive && has_scheduler && has_empty_cell} />
                }
            </div>
        </section>
    }
}

/// A crowded map shrinks every row. If the stores still do not fit, it drops the client's request.
fn size_class(size: Size, grid: &RegionGrid) -> Classes {
    let rows = grid.rows.len().max(1) as f64;
    let parties = if grid.scheduler.is_some() { 2.0 * PARTY_HEIGHT } else { PARTY_HEIGHT };
    let request = if size.width < ONE_LINE_WIDTH { WRAPPED_REQUEST_HEIGHT } else { REQUEST_HEIGHT };
    let row_height = (size.height - HEADER_HEIGHT - parties - request) / rows;
    let crowded_height = CROWDED_HEADER_HEIGHT + request + (rows + 1.0) * CROWDED_ROW_HEIGHT;
    let height_class = if row_height < TWO_LINE_HEIGHT {
        Some("map--low")
    } else if row_height < THREE_LINE_HEIGHT {
        Some("map--medium")
    } else if row_height >= LARGE_HEIGHT && size.width >= LARGE_WIDTH {
        Some("map--large")
    } else {
        None
    };
    classes!(
        height_class,
        (row_height < MIN_ROW_HEIGHT).then_some("map--crowded"),
        (size.height < crowded_height).then_some("map--without-request"),
    )
}

fn column_template(grid: &RegionGrid, sizes: &ColumnSizes) -> String {
    let widths =
        grid.columns.iter().map(|column| if column.is_shown { sizes.shown } else { sizes.others });
    let tracks: Vec<String> =
        std::iter::once(sizes.stores).chain(widths).map(|width| format!("{width}px")).collect();
    format!("--columns:{};--stores-width:{}px", tracks.join(" "), sizes.stores)
}

/// Scrolls sideways to the region's column. `scrollIntoView` would also scroll an embed's host.
fn reveal_column(viewport: &NodeRef, region: Option<RegionId>, sizes: &ColumnSizes) {
    let header = find(viewport, GridPosition { store: None, region });
    let (Some(viewport), Some(header)) = (viewport.cast::<Element>(), header) else {
        return;
    };
    let at_right_edge = header.offset_left() + header.offset_width() - viewport.client_width();
    let at_left_edge = header.offset_left() - sizes.stores as i32;
    viewport.set_scroll_left(viewport.scroll_left().max(at_right_edge).min(at_left_edge));
}

fn find(viewport: &NodeRef, at: GridPosition) -> Option<HtmlElement> {
    let attribute = |name: &str, id: Option<u64>| match id {
        Some(id) => format!("[data-{name}='{id}']"),
        None => format!(":not([data-{name}])"),
    };
    let store = attribute("store", at.store.map(StoreId::get));
    let region = attribute("region", at.region.map(RegionId::get));
    let selector = format!("[tabindex]{store}{region}");
    viewport.cast::<Element>()?.query_selector(&selector).ok()??.dyn_into().ok()
}

fn position_of(event: &Event) -> Option<GridPosition> {
    let target = event.target_dyn_into::<Element>()?;
    let element = target.closest("[data-store], [data-region]").ok()??;
    let id = |name| element.get_attribute(name)?.parse::<u64>().ok();
    Some(GridPosition {
        store: id("data-store").map(StoreId::new),
        region: id("data-region").map(RegionId::new),
    })
}

/// What the grid's listeners need.
#[derive(Clone)]
struct Input {
    grid: Rc<RegionGrid>,
    selection: Rc<Selection>,
    viewport: NodeRef,
    cursor: UseStateSetter<Option<GridPosition>>,
    onaction: Callback<Msg>,
}

impl Input {
    fn listener<E: AsRef<Event> + 'static>(
        &self,
        handle: fn(&Self, &E, GridPosition) -> Vec<Msg>,
    ) -> Callback<E> {
        let input = self.clone();
        Callback::from(move |event: E| {
            if let Some(at) = position_of(event.as_ref()) {
                for msg in handle(&input, &event, at) {
                    input.onaction.emit(msg);
                }
            }
        })
    }

    fn on_click(&self, _: &MouseEvent, at: GridPosition) -> Vec<Msg> {
        self.cursor.set(Some(at));
        self.grid.activate(at, &self.selection)
    }

    fn on_context_menu(&self, event: &MouseEvent, at: GridPosition) -> Vec<Msg> {
        event.prevent_default();
        self.grid.open_menu(at)
    }

    fn on_key(&self, event: &KeyboardEvent, at: GridPosition) -> Vec<Msg> {
        if event.alt_key() || event.ctrl_key() || event.meta_key() {
            return Vec::new();
        }
        // As on the ring, a tool takes Space to choose a store, and Enter applies the tool.
        let activation_key = if self.selection.prompt.is_some() { " " } else { "Enter" };
        if event.key() == activation_key {
            event.prevent_default();
            return self.grid.activate(at, &self.selection);
        }
        let Some(direction) = Direction::from_key(&event.key()) else {
            return Vec::new();
        };
        event.prevent_default();
        let next = self.grid.neighbor(at, direction);
        self.cursor.set(Some(next));
        if let Some(element) = find(&self.viewport, next) {
            let _ = element.focus();
        }
        self.grid.aim(next, &self.selection)
    }
}
