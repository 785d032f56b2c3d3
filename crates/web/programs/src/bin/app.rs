//! The Yew application.

fn main() {
    app::start();
}
