//! Uses the page like a user: reads what is visible, and clicks.

use std::cell::RefCell;
use std::fmt;
use std::time::Duration;

use anyhow::{Context, Result};
use serde::Deserialize;
use serde::de::DeserializeOwned;
use serde_json::json;
use thirtyfour::{By, Key, WebElement};

use super::page::Page;
use super::wait::{PATIENCE, until};

/// Identifies elements of the page.
#[derive(Debug, Clone)]
pub struct Selector(String);

/// The element with this test id.
#[must_use]
pub fn by(id: &str) -> Selector {
    Selector(format!("[data-testid=\"{id}\"]"))
}

impl Selector {
    /// The same element, which must also have this attribute.
    #[must_use]
    pub fn with(mut self, attribute: &str, value: &str) -> Self {
        self.0.push_str(&format!("[data-{attribute}=\"{value}\"]"));
        self
    }

    /// All elements inside it that have this data attribute.
    #[must_use]
    pub fn kids(mut self, attribute: &str) -> Self {
        self.0.push_str(&format!(" [data-{attribute}]"));
        self
    }

    /// The element with this test id inside it.
    #[must_use]
    pub fn inside(mut self, id: &str) -> Self {
        self.0.push_str(&format!(" [data-testid=\"{id}\"]"));
        self
    }
}

impl fmt::Display for Selector {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

/// A drawn message.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Dot {
    /// `segment.seq#nth`.
    pub message_id: String,
    /// The sender's number.
    pub from: String,
    /// The receiver's number.
    pub to: String,
    /// The kind of message, with hyphens between its words.
    pub kind: String,
    /// The term.
    pub term: String,
    /// Whether it is the second copy of a duplicated message.
    pub duplicate: String,
}

impl Page {
    /// Waits for an element and returns it.
    ///
    /// # Errors
    ///
    /// If it does not appear.
    pub async fn find(&self, selector: &Selector) -> Result<WebElement> {
        self.find_within(selector, PATIENCE).await
    }

    /// Like [`Page::find`], with another deadline.
    ///
    /// # Errors
    ///
    /// If it does not appear.
    pub async fn find_within(&self, selector: &Selector, limit: Duration) -> Result<WebElement> {
        let Selector(css) = selector;
        let found = until(format!("{css} is there"), limit, || async {
            let all = self.session.driver.find_all(By::Css(css.as_str())).await?;
            Ok(all.into_iter().next())
        });
        found.await
    }

    /// Clicks an element, which must not be covered. If it is in a folded group, the group is
    /// opened first.
    ///
    /// # Errors
    ///
    /// If it cannot be clicked.
    pub async fn click(&self, selector: &Selector) -> Result<()> {
        let refusal = RefCell::new(String::from("not there"));
        let clicked = until(format!("{selector} can be clicked"), PATIENCE, || async {
            let Some((element, _)) = self.open_fold(selector).await? else {
                return Ok(None);
            };
            // A driver does not scroll to what is under a bar at the edge of its panel.
            if refusal.borrow().contains("intercepted") {
                element.scroll_into_view().await.ok();
            }
            // The page may replace the element between two commands.
            Ok(element
                .click()
                .await
                .map_err(|error| refusal.replace(error.to_string()))
                .ok())
        });
        clicked
            .await
            .with_context(|| format!("last refusal: {}", refusal.borrow()))
    }

    /// Presses the pointer in the middle of an element on the stage, as soon as it stands still.
    /// Firefox's driver cannot click an SVG group directly, because a group has no boxes.
    ///
    /// # Errors
    ///
    /// If the element is not there, or does not stand still.
    pub async fn press_on(&self, selector: &Selector) -> Result<()> {
        let place = "const middle = () => {
                const box = document.querySelector(a[0])?.getBoundingClientRect();
                return box ? [box.x + box.width / 2, box.y + box.height / 2].map(Math.round) : null;
            };
            const before = middle();
            await new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done)));
            return String(before) === String(middle()) ? before : null;";
        let what = format!("{selector} stands still");
        let selector = [json!(selector.0)];
        let [x, y]: [i64; 2] = until(what, PATIENCE, || self.task(place, &selector)).await?;
        let chain = self.session.pointer();
        chain.move_to(x, y).click().perform().await?;
        Ok(())
    }

    /// Opens the folded group that contains an element, if there is one.
    ///
    /// # Errors
    ///
    /// If it stays closed.
    pub async fn unfold(&self, selector: &Selector) -> Result<()> {
        until(format!("{selector} is unfolded"), PATIENCE, || async {
            let found = self.open_fold(selector).await?;
            let was_closed = found.is_some_and(|(_, was_closed)| was_closed);
            Ok((!was_closed).then_some(()))
        })
        .await
    }

    /// Opens the folded group that contains an element. Returns the element, and whether the group
    /// was closed; nothing if there is no such element.
    async fn open_fold(&self, selector: &Selector) -> Result<Option<(WebElement, bool)>> {
        let script = "const found = document.querySelector(arguments[0]);
            const fold = 'ancestor::details[not(@open)]/summary';
            const first = XPathResult.FIRST_ORDERED_NODE_TYPE;
            const summary = found && document.evaluate(fold, found, null, first).singleNodeValue;
            return [found, summary].filter(Boolean);";
        let driver = &self.session.driver;
        let found = driver.execute(script, [json!(selector.0)]).await?;
        let mut found = found.elements().unwrap_or_default().into_iter();
        let (element, summary) = (found.next(), found.next());
        if let Some(summary) = &summary {
            // If the page replaces the element meanwhile, the next try finds the new one.
            let _ = summary.click().await;
        }
        Ok(element.map(|element| (element, summary.is_some())))
    }

    /// Opens the menu of an element with the right mouse button. A store may be moving, so that the
    /// click misses it. Then this tries again.
    ///
    /// # Errors
    ///
    /// If no menu with this `name` opens.
    pub async fn open_menu(&self, selector: &Selector, name: &str) -> Result<()> {
        let opened = format!("[data-testid=\"menu\"][aria-label=\"{name}\"]");
        let driver = &self.session.driver;
        let open = until(
            format!("the menu of {selector} is open"),
            PATIENCE,
            || async {
                let element = self.find(selector).await?;
                let chain = self.session.pointer().move_to_element_center(&element);
                chain.context_click().perform().await?;
                let menus = driver.find_all(By::Css(opened.as_str())).await?;
                Ok((!menus.is_empty()).then_some(()))
            },
        );
        open.await
    }

    /// Replaces the text in an input. If it is in a folded group, the group is opened first.
    ///
    /// # Errors
    ///
    /// If there is no such input.
    pub async fn fill(&self, selector: &Selector, text: &str) -> Result<()> {
        let input = self.find(selector).await?;
        self.unfold(selector).await?;
        // As a person does it. Firefox clears a field for a driver without telling the page.
        input.send_keys(Key::Control + "a").await?;
        input.send_keys(Key::Delete + text).await?;
        Ok(())
    }

    /// The data attributes of all matching elements, in document order.
    ///
    /// # Errors
    ///
    /// If an element lacks an attribute that `T` needs.
    pub async fn data<T: DeserializeOwned>(&self, selector: &Selector) -> Result<Vec<T>> {
        let script = "return Array.from(document.querySelectorAll(arguments[0]), \
            (element) => Object.assign({}, element.dataset))";
        self.script(script, &[json!(selector.0)]).await
    }

    /// Waits until an element's data attribute has this value.
    ///
    /// # Errors
    ///
    /// If it never has.
    pub async fn data_is(&self, selector: &Selector, name: &str, wanted: &str) -> Result<()> {
        let seen = RefCell::new(None);
        let script = "return document.querySelector(arguments[0])?.dataset[arguments[1]] ?? null";
        let what = format!("{name} of {selector} is {wanted:?}");
        let found = until(what, PATIENCE, || async {
            let value: Option<String> = self
                .script(script, &[json!(selector.0), json!(name)])
                .await?;
            let matches = value.as_deref() == Some(wanted);
            seen.replace(value);
            Ok(matches.then_some(()))
        });
        found
            .await
            .with_context(|| format!("last seen: {:?}", seen.borrow()))
    }

    /// Whether an element is visible.
    ///
    /// # Errors
    ///
    /// If the browser does not answer.
    pub async fn shows(&self, selector: &Selector) -> Result<bool> {
        match self
            .session
            .driver
            .find_all(By::Css(selector.0.as_str()))
            .await?
            .first()
        {
            Some(element) => Ok(element.is_displayed().await.unwrap_or(false)),
            None => Ok(false),
        }
    }

    /// The visible text of an element. An element that fades in has none at first.
    ///
    /// # Errors
    ///
    /// If the element does not appear, or without a text.
    pub async fn text(&self, selector: &Selector) -> Result<String> {
        until(format!("{selector} shows a text"), PATIENCE, || async {
            let text = self.find(selector).await?.text().await?;
            Ok((!text.trim().is_empty()).then_some(text))
        })
        .await
    }

    /// The drawn messages.
    ///
    /// # Errors
    ///
    /// If one lacks an attribute.
    pub async fn dots(&self) -> Result<Vec<Dot>> {
        self.data(&by("message")).await
    }
}
