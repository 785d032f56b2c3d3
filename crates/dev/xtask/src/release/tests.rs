use super::*;

/// Creates a fake page. `build` distinguishes pages with the same engine version.
fn fake_page(engine: u32, build: &str) -> Files {
    let mut page = Files::default();
    let index = format!("<html data-engine=\"{engine}\">");
    page.add("index.html", index.into_bytes());
    let names = "embed.d.ts embed.js favicon.svg offline.js scripts.en.ftl \
        scripts.zh-CN.ftl texts.js versions.js examples/build.html";
    for name in names.split(' ') {
        page.add(name, format!("{name} {engine} {build}").into_bytes());
    }
    page
}

fn build_site(page: Files, earlier: &[Files]) -> Files {
    let files = Site::new(page, earlier).and_then(|site| site.files());
    files.expect("failed to create site")
}

fn read_text<'a>(site: &'a Files, name: &str) -> &'a str {
    str::from_utf8(site.get(name).expect(name)).expect(name)
}

fn create_empty_test_dir(test: &str) -> PathBuf {
    let dir = exec::report_dir("release-tests").expect("failed to create directory");
    exec::remove_dir(&dir.join(test)).expect("failed to remove directory");
    dir.join(test)
}

#[test]
fn site_keeps_old_engines_and_redirects_to_newest() {
    let first = build_site(fake_page(13, "first"), &[]);
    let second = build_site(fake_page(14, "second"), &[first]);
    let third = build_site(fake_page(14, "third"), &[second]);
    for (engine, build) in [(13, "first"), (14, "third")] {
        for (name, bytes) in fake_page(engine, build).iter() {
            assert_eq!(third.get(&format!("e{engine}/{name}")), Some(bytes));
        }
    }
    assert_eq!(read_text(&third, "embed.js"), "embed.js 14 third");
    assert!(read_text(&third, "versions.json").contains(r#""newest":14"#));
    let script = r#"front.js" data-engines="14 13" data-forward="#;
    assert!(read_text(&third, "index.html").contains(&format!("\"./{script}\"\"")));
    let inner = format!("\"../{script}\"examples/build.html\"");
    assert!(read_text(&third, "examples/build.html").contains(&inner));
}

#[test]
fn placeholder_is_used_only_for_missing_engine_version() {
    let without = build_site(fake_page(15, ""), &[build_site(fake_page(14, ""), &[])]);
    assert!(read_text(&without, "e13/index.html").contains(r#"data-gone="13""#));
    assert!(without.get("e13/embed.js").is_some());
    let with = build_site(fake_page(15, ""), &[build_site(fake_page(13, "old"), &[]), without]);
    assert_eq!(read_text(&with, "e13/embed.js"), "embed.js 13 old");
    assert!(read_text(&with, "versions.json").contains("[13,14,15]"));
}

#[test]
fn rejects_engine_downgrade() {
    let result = Site::new(fake_page(13, ""), &[build_site(fake_page(14, ""), &[])]);
    assert!(result.is_err_and(|error| error.to_string().contains("engine 14")));
}

#[test]
fn archive_and_npm_package_have_same_files() {
    let (site, dir) = (build_site(fake_page(14, ""), &[]), create_empty_test_dir("same"));
    write_release(&site, &dir).expect("failed to write release");
    let packed = checksums::read_verified(&dir).expect("checksums should match");
    assert_eq!(packed.names().count(), 2);
    for name in packed.names() {
        let read = archive::read(&dir.join(name)).expect(name);
        let is_content = |(name, _): &(&str, &[u8])| *name != checksums::FILE_NAME;
        let (read, site) = (read.iter(), site.iter());
        assert!(read.filter(is_content).eq(site.filter(is_content)), "{name}");
    }
}

#[test]
fn corrupt_archive_error_includes_file_name() {
    let outside = format!("{}  ../Cargo.toml\n", "0".repeat(64));
    for (name, content, reason) in [
        ("e13/embed.js", "changed", "e13/embed.js does not match"),
        (checksums::FILE_NAME, &outside, "invalid line"),
    ] {
        let (mut site, dir) =
            (build_site(fake_page(13, ""), &[]), create_empty_test_dir("damaged"));
        site.add(name, content.into());
        site.write(&dir.join(PACKAGE_NAME)).expect("failed to create site");
        let read = archive::pack(&dir).and_then(|archive| archive::read(&archive));
        let error = format!("{:#}", read.expect_err(reason));
        assert!(error.contains(reason), "{error}");
    }
}
