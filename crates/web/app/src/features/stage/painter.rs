//! Draws a [`Picture`] on a canvas.

use std::{
    cell::RefCell,
    f64::consts::{FRAC_PI_2, TAU},
    rc::Rc,
};

use app_logic::features::stage::{
    Dot, FlowLine, Glyph, Layout, Parcel, ParcelKind, Picture, Point, Rect, Span, SpanStyle,
    TimerRing,
};
use types::{raft::Term, sorted::SortedMap};
use ui::browser::window;
use wasm_bindgen::JsCast;
use web_sys::{CanvasRenderingContext2d, HtmlCanvasElement, Path2d};

/// The distance between the beads of a flow, in pixels.
const BEAD_SPACING: f64 = 24.0;
/// The speed of the beads, in pixels per real millisecond.
const BEAD_SPEED: f64 = 0.06;
/// The opacity of routine heartbeats.
const ROUTINE_ALPHA: f64 = 0.45;
/// The same as that of a cell in the table of logs.
const CELL_CORNER_RADIUS: f64 = 4.0;

/// The theme's colors and fonts. A canvas cannot use CSS variables.
struct Palette {
    terms: [String; 6],
    surface: String,
    accent: String,
    danger: String,
    muted: String,
    text: String,
    plain_font: String,
    bold_font: String,
    mono_font: String,
}

impl Palette {
    fn of(canvas: &HtmlCanvasElement, font_size: f64) -> Option<Self> {
        let style = window().get_computed_style(canvas).ok()??;
        let color = |name: &str| style.get_property_value(name).unwrap_or_default();
        Some(Self {
            terms: std::array::from_fn(|index| color(&format!("--term-{index}-stroke"))),
            surface: color("--surface"),
            accent: color("--accent"),
            danger: color("--danger"),
            muted: color("--line-3"),
            text: color("--text"),
            plain_font: format!("{font_size}px {}", color("--font-ui")),
            bold_font: format!("700 {font_size}px {}", color("--font-ui")),
            mono_font: format!("{font_size}px {}", color("--font-mono")),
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
    glyphs: RefCell<SortedMap<Glyph, Option<Path2d>>>,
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
        context.set_text_align("center");
        let palette = Palette::of(&canvas, layout.parcel_font_size())?;
        Some(Self {
            canvas,
            context,
            layout: Rc::clone(layout),
            palette,
            glyphs: RefCell::default(),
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
        let minor = picture.dots.partition_point(|dot| dot.glyph == Glyph::OtherRegion);
        let (other_regions, dots) = picture.dots.split_at(minor);
        other_regions.iter().for_each(|dot| self.paint_dot(dot));
        picture.flows.iter().for_each(|flow| self.paint_flow(flow, real_ms));
        picture.rings.iter().for_each(|ring| self.paint_ring(ring));
        dots.iter().for_each(|dot| self.paint_dot(dot));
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
        if flow.is_heavy {
            self.paint_trail(flow.path.from, flow.path.to, color, radius);
        } else {
            self.context.set_global_alpha(ROUTINE_ALPHA);
        }
        self.context.set_fill_style_str(color);
        let mut distance = (real_ms * BEAD_SPEED) % BEAD_SPACING;
        while distance < flow.path.length() {
            self.trace_circle(flow.path.from.toward(flow.path.to, distance), radius);
            self.context.fill();
            distance += BEAD_SPACING;
        }
        self.context.set_global_alpha(1.0);
    }

    fn paint_dot(&self, dot: &Dot) {
        let context = &self.context;
        let small_radius = (self.layout.message_radius() * 0.33).max(3.0);
        let color = match dot.term {
            _ if dot.glyph == Glyph::Lost => &self.palette.danger,
            Some(term) => self.palette.term(term),
            None => &self.palette.accent,
        };
        match dot.glyph {
            Glyph::OtherRegion => {
                context.set_stroke_style_str(&self.palette.muted);
                context.set_line_width(1.0);
                self.trace_circle(dot.center, small_radius - 1.0);
                context.stroke();
            }
            Glyph::Routine => {
                context.set_fill_style_str(color);
                context.set_global_alpha(ROUTINE_ALPHA);
                self.trace_circle(dot.center, small_radius);
                context.fill();
                context.set_global_alpha(1.0);
            }
            _ => {
                self.paint_trail(dot.tail, dot.center, color, 3.0);
                if let Some(parcel) = &dot.parcel {
                    self.paint_parcel(parcel, color);
                }
                if dot.body().is_none() {
                    self.paint_mark(dot, color);
                }
            }
        }
    }

    fn paint_mark(&self, dot: &Dot, color: &str) {
        let context = &self.context;
        let radius = self.layout.message_radius();
        let surface = self.palette.surface.as_str();
        let (fill, ink) = if dot.glyph.is_filled() { (color, surface) } else { (surface, color) };
        context.set_fill_style_str(fill);
        context.set_stroke_style_str(color);
        context.set_line_width(1.5);
        self.trace_circle(dot.center, radius - 0.75);
        context.fill();
        context.stroke();

        context.set_stroke_style_str(ink);
        self.stroke_glyph(dot.glyph, dot.center, radius / 13.5, 1.3);
    }

    /// `color` is that of the message's term.
    fn paint_parcel(&self, parcel: &Parcel, color: &str) {
        let context = &self.context;
        let pill_radius = parcel.rect.height / 2.0;
        let (outline, corner_radius) = match parcel.kind {
            ParcelKind::Cell(term) => (self.palette.term(term), CELL_CORNER_RADIUS),
            ParcelKind::Ack => (color, pill_radius),
            ParcelKind::Snapshot => (self.palette.accent.as_str(), pill_radius),
        };
        self.trace_rounded(parcel.rect, corner_radius);
        context.set_fill_style_str(&self.palette.surface);
        context.fill();
        if parcel.kind == ParcelKind::Ack {
            context.set_fill_style_str(color);
            context.set_global_alpha(0.14);
            context.fill();
            context.set_global_alpha(1.0);
        }
        context.set_stroke_style_str(outline);
        context.set_line_width(1.5);
        context.stroke();

        context.set_fill_style_str(&self.palette.text);
        parcel.spans.iter().for_each(|span| self.paint_span(span, parcel.rect));
    }

    /// Uses the current fill style for text, and the current stroke style for lines.
    fn paint_span(&self, span: &Span, parcel: Rect) {
        let context = &self.context;
        let font_size = self.layout.parcel_font_size();
        let left = parcel.left + span.left;
        let mut center = Point::new(left + span.width / 2.0, parcel.center().y);
        let font = match span.style {
            SpanStyle::Check => {
                return self.stroke_glyph(Glyph::Accepted, center, font_size / 14.0, 2.0);
            }
            SpanStyle::Bold => &self.palette.bold_font,
            SpanStyle::Plain => &self.palette.plain_font,
            SpanStyle::Mono => &self.palette.mono_font,
            SpanStyle::More => {
                context.set_line_width(1.0);
                context.begin_path();
                context.move_to(left, parcel.top);
                context.line_to(left, parcel.bottom());
                context.stroke();
                center.x += 0.2 * font_size;
                &self.palette.plain_font
            }
        };
        context.set_font(font);
        // This centers digits in any font, which the baseline `middle` does not.
        let baseline = center.y + 0.36 * font_size;
        let _ = context.fill_text_with_max_width(&span.text, center.x, baseline, span.width + 2.0);
    }

    fn stroke_glyph(&self, glyph: Glyph, center: Point, scale: f64, line_width: f64) {
        let mut glyphs = self.glyphs.borrow_mut();
        let new_path = || Path2d::new_with_path_string(glyph.path_data()).ok();
        let Some(path) = glyphs.entry(glyph).or_insert_with(new_path) else {
            return;
        };
        let context = &self.context;
        let corner = center.offset(-8.0 * scale, -8.0 * scale);
        context.save();
        let _ = context.transform(scale, 0.0, 0.0, scale, corner.x, corner.y);
        context.set_line_width(line_width / scale);
        context.stroke_with_path(path);
        context.restore();
    }

    /// Draws a faint line.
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

    fn trace_rounded(&self, rect: Rect, radius: f64) {
        let inner = rect.grown(-radius);
        let corners = [
            Point::new(inner.right(), inner.bottom()),
            Point::new(inner.left, inner.bottom()),
            Point::new(inner.left, inner.top),
            Point::new(inner.right(), inner.top),
        ];
        self.context.begin_path();
        for (quarter, Point { x, y }) in (0_u8..).zip(corners) {
            let start = f64::from(quarter) * FRAC_PI_2;
            let _ = self.context.arc(x, y, radius, start, start + FRAC_PI_2);
        }
        self.context.close_path();
    }

    fn trace_circle(&self, center: Point, radius: f64) {
        self.context.begin_path();
        let _ = self.context.arc(center.x, center.y, radius, 0.0, TAU);
    }
}
