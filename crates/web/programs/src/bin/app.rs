//! The Yew application.

fn main() {
    app::view::start();
}
