//! Draws a [`Picture`] on a canvas.

use std::{
    collections::BTreeMap,
    f64::consts::{FRAC_PI_2, TAU},
    rc::Rc,
};

use app_logic::features::stage::{
    CargoLabel, Dot, FlowLine, Glyph, Layout, Picture, Point, Rect, TimerRing,
};
use types::raft::Term;
use ui::browser::window;
use wasm_bindgen::JsCast;
use web_sys::{CanvasRenderingContext2d, HtmlCanvasElement, Path2d};

/// The distance between the beads of a flow, in pixels.
const BEAD_SPACING: f64 = 24.0;
/// The speed of the beads, in pixels per real millisecond.
const BEAD_SPEED: f64 = 0.06;

/// The theme's colors. A canvas cannot use CSS variables.
struct Palette {
    terms: [String; 6],
    surface: String,
    accent: String,
    danger: String,
    muted: String,
    text: String,
    mono_font: String,
}

impl Palette {
    fn of(canvas: &HtmlCanvasElement) -> Option<Self> {
        let style = window().get_computed_style(canvas).ok()??;
        let color = |name: &str| style.get_property_value(name).unwrap_or_default();
        Some(Self {
            terms: std::array::from_fn(|index| color(&format!("--term-{index}-stroke"))),
            surface: color("--surface"),
            accent: color("--accent"),
            danger: color("--danger"),
            muted: color("--line-3"),
            text: color("--text"),
            mono_font: format!("12px {}", color("--font-mono")),
        })
    }

    fn term(&self, term: Term) -> &str {
        &self.terms[term.get() as usize % self.terms.len()]
    }
}

pub(super) struct Painter {
    canvas: HtmlCanvasElement,
    context: CanvasRenderingContext2d,
    layout: Rc<Layout>,
    palette: Palette,
    glyphs: BTreeMap<Glyph, Path2d>,
    /// The area of the previous picture.
    painted: Rect,
}

impl Painter {
    pub(super) fn new(canvas: HtmlCanvasElement, layout: &Rc<Layout>) -> Option<Self> {
        let bounds = layout.bounds;
        let zoom = canvas.get_bounding_client_rect().width() / f64::from(canvas.client_width());
        let scale = window().device_pixel_ratio() * zoom.max(1.0);
        canvas.set_width((bounds.width * scale).round() as u32);
        canvas.set_height((bounds.height * scale).round() as u32);
        let context: CanvasRenderingContext2d = canvas.get_context("2d").ok()??.unchecked_into();
        context.scale(scale, scale).ok()?;
        context.set_line_cap("round");
        context.set_line_join("round");
        let palette = Palette::of(&canvas)?;
        Some(Self {
            canvas,
            context,
            layout: Rc::clone(layout),
            palette,
            glyphs: BTreeMap::new(),
            painted: Rect::default(),
        })
    }

    pub(super) fn layout(&self) -> &Layout {
        &self.layout
    }

    pub(super) fn is_on_screen(&self) -> bool {
        let rect = self.canvas.get_bounding_client_rect();
        let height = window().inner_height().ok().and_then(|height| height.as_f64());
        rect.bottom() > 0.0 && height.is_none_or(|height| rect.top() < height)
    }

    pub(super) fn paint(&mut self, picture: &Picture, real_ms: f64) {
        // Without a GPU, the cost of a frame grows with the area that changes.
        let Rect { left, top, width, height } = self.painted;
        self.context.clear_rect(left, top, width, height);
        self.painted = picture.bounds(&self.layout);
        picture.flows.iter().for_each(|flow| self.paint_flow(flow, real_ms));
        picture.rings.iter().for_each(|ring| self.paint_ring(ring));
        picture.dots.iter().for_each(|dot| self.paint_dot(dot));
        picture.labels.iter().for_each(|label| self.paint_label(label));
    }

    fn paint_label(&self, CargoLabel { rect, text }: &CargoLabel) {
        let context = &self.context;
        let center = rect.center();
        let radius = rect.height / 2.0;
        context.begin_path();
        let _ = context.arc(rect.left + radius, center.y, radius, FRAC_PI_2, -FRAC_PI_2);
        let _ = context.arc(rect.right() - radius, center.y, radius, -FRAC_PI_2, FRAC_PI_2);
        context.close_path();
        context.set_fill_style_str(&self.palette.surface);
        context.fill();
        context.set_stroke_style_str(&self.palette.accent);
        context.set_line_width(1.0);
        context.stroke();

        context.set_font(&self.palette.mono_font);
        context.set_text_align("center");
        context.set_text_baseline("middle");
        context.set_fill_style_str(&self.palette.text);
        let _ = context.fill_text_with_max_width(text, center.x, center.y, rect.width - radius);
    }

    fn paint_ring(&self, ring: &TimerRing) {
        // These proportions match the track in the store's SVG, which has a radius of 36 units.
        let unit = self.layout.store_radius / 36.0;
        let Point { x, y } = ring.center;
        let context = &self.context;
        context.set_stroke_style_str(self.palette.term(ring.term));
        context.set_line_width((5.0 + 3.0 * ring.pulse) * unit);
        context.begin_path();
        let _ = context.arc(x, y, 33.5 * unit, -FRAC_PI_2, TAU * ring.remaining - FRAC_PI_2);
        context.stroke();
    }

    fn paint_flow(&self, flow: &FlowLine, real_ms: f64) {
        let color = self.palette.term(flow.term);
        let radius = self.layout.message_radius() * if flow.is_heavy { 0.34 } else { 0.2 };
        self.paint_trail(flow.path.from, flow.path.to, color, radius);
        self.context.set_fill_style_str(color);
        let mut distance = (real_ms * BEAD_SPEED) % BEAD_SPACING;
        while distance < flow.path.length() {
            self.trace_circle(flow.path.from.toward(flow.path.to, distance), radius);
            self.context.fill();
            distance += BEAD_SPACING;
        }
    }

    fn paint_dot(&mut self, dot: &Dot) {
        let context = &self.context;
        let radius = self.layout.message_radius();
        if dot.is_minor {
            context.set_fill_style_str(&self.palette.muted);
            self.trace_circle(dot.center, radius * 0.3);
            context.fill();
            return;
        }
        let color = match dot.term {
            _ if dot.glyph == Glyph::Lost => &self.palette.danger,
            Some(term) => self.palette.term(term),
            None => &self.palette.accent,
        };
        let surface = self.palette.surface.as_str();
        let (fill, ink) = if dot.glyph.is_filled() { (color, surface) } else { (surface, color) };
        self.paint_trail(dot.tail, dot.center, color, 3.0);
        context.set_fill_style_str(fill);
        context.set_line_width(1.5);
        self.trace_circle(dot.center, radius - 0.75);
        context.fill();
        context.stroke();

        if !self.glyphs.contains_key(&dot.glyph) {
            let path = Path2d::new_with_path_string(dot.glyph.path_data());
            self.glyphs.extend(path.map(|path| (dot.glyph, path)));
        }
        if let Some(path) = self.glyphs.get(&dot.glyph) {
            let scale = radius / 13.5;
            context.save();
            let (x, y) = (dot.center.x - 8.0 * scale, dot.center.y - 8.0 * scale);
            let _ = context.transform(scale, 0.0, 0.0, scale, x, y);
            context.set_stroke_style_str(ink);
            context.set_line_width(1.3 / scale);
            context.stroke_with_path(path);
            context.restore();
        }
    }

    /// Draws a faint line, and leaves `color` as the stroke style.
    fn paint_trail(&self, from: Point, to: Point, color: &str, width: f64) {
        let context = &self.context;
        context.set_stroke_style_str(color);
        context.set_line_width(width);
        context.set_global_alpha(0.25);
        context.begin_path();
        context.move_to(from.x, from.y);
        context.line_to(to.x, to.y);
        context.stroke();
        context.set_global_alpha(1.0);
    }

    fn trace_circle(&self, center: Point, radius: f64) {
        self.context.begin_path();
        let _ = self.context.arc(center.x, center.y, radius, 0.0, TAU);
    }
}
