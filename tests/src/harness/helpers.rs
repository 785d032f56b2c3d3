//! Small steps that many tests share.

use std::path::Path;

use anyhow::Result;
use serde_json::json;

use super::{Page, TIMEOUT, by, until};

/// Script that drops a file with the name `a[0]` and the bytes `a[1]` on the page.
const DROP_FILE: &str = "
    const data = new DataTransfer();
    data.items.add(new File([new Uint8Array(a[1])], a[0]));
    const options = { dataTransfer: data, bubbles: true, cancelable: true };
    document.body.dispatchEvent(new DragEvent('drop', options));
    return null;";

/// Drops a file on the page.
pub async fn drop_file(page: &Page, name: &str, bytes: &[u8]) -> Result<()> {
    let _: serde_json::Value = page.eval_async(DROP_FILE, &[json!(name), json!(bytes)]).await?;
    Ok(())
}

/// Waits until an element contains `text`.
pub async fn wait_for_text(page: &Page, id: &str, text: &str) -> Result<()> {
    until(format!("{id} contains {text}"), TIMEOUT, || async {
        let shown = page.find(&by(id)).await?.text().await.unwrap_or_default();
        Ok(shown.contains(text).then_some(()))
    })
    .await
}

/// Copies a directory recursively.
pub fn copy_dir(from: &Path, to: &Path) -> Result<()> {
    std::fs::create_dir_all(to)?;
    for entry in std::fs::read_dir(from)? {
        let entry = entry?;
        let target = to.join(entry.file_name());
        if entry.path().is_dir() {
            copy_dir(&entry.path(), &target)?;
        } else {
            std::fs::copy(entry.path(), &target)?;
        }
    }
    Ok(())
}
