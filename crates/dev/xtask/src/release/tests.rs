use super::*;

/// Creates a fake page. `build` distinguishes pages with the same engine version.
fn page(engine: u32, build: &str) -> Files {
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

fn site(page: Files, earlier: &[Files]) -> Files {
    let files = Site::new(page, earlier).and_then(|site| site.files());
    files.expect("a site")
}

fn text<'a>(site: &'a Files, name: &str) -> &'a str {
    str::from_utf8(site.get(name).expect(name)).expect(name)
}

fn empty(test: &str) -> PathBuf {
    let folder = exec::report_dir("release-tests").expect("a folder");
    exec::remove(&folder.join(test)).expect("it is removed");
    folder.join(test)
}

#[test]
fn keeps_old_engines_and_redirects_to_newest() {
    let first = site(page(13, "first"), &[]);
    let second = site(page(14, "second"), &[first]);
    let third = site(page(14, "third"), &[second]);
    for (engine, build) in [(13, "first"), (14, "third")] {
        for (name, bytes) in page(engine, build).iter() {
            assert_eq!(third.get(&format!("e{engine}/{name}")), Some(bytes));
        }
    }
    assert_eq!(text(&third, "embed.js"), "embed.js 14 third");
    assert!(text(&third, "versions.json").contains(r#""newest":14"#));
    let script = r#"front.js" data-engines="14 13" data-forward="#;
    assert!(text(&third, "index.html").contains(&format!("\"./{script}\"\"")));
    let inner = format!("\"../{script}\"examples/build.html\"");
    assert!(text(&third, "examples/build.html").contains(&inner));
}

#[test]
fn missing_engine_has_placeholder_until_restored() {
    let without = site(page(15, ""), &[site(page(14, ""), &[])]);
    assert!(text(&without, "e13/index.html").contains(r#"data-gone="13""#));
    assert!(without.get("e13/embed.js").is_some());
    let with = site(page(15, ""), &[site(page(13, "old"), &[]), without]);
    assert_eq!(text(&with, "e13/embed.js"), "embed.js 13 old");
    assert!(text(&with, "versions.json").contains("[13,14,15]"));
}

#[test]
fn rejects_engine_downgrade() {
    let refused = Site::new(page(13, ""), &[site(page(14, ""), &[])]);
    assert!(refused.is_err_and(|error| error.to_string().contains("engine 14")));
}

#[test]
fn archive_and_npm_package_have_same_files() {
    let (site, folder) = (site(page(14, ""), &[]), empty("same"));
    write(&site, &folder).expect("a release");
    let packed = checksums::read_checked(&folder).expect("the checksums fit");
    assert_eq!(packed.names().count(), 2);
    for name in packed.names() {
        let read = archive::read(&folder.join(name)).expect(name);
        let is_content = |(name, _): &(&str, &[u8])| *name != checksums::FILE;
        let (read, site) = (read.iter(), site.iter());
        assert!(
            read.filter(is_content).eq(site.filter(is_content)),
            "{name}"
        );
    }
}

#[test]
fn corrupt_archive_error_names_the_file() {
    let outside = format!("{}  ../Cargo.toml\n", "0".repeat(64));
    for (name, content, reason) in [
        ("e13/embed.js", "changed", "e13/embed.js differs"),
        (checksums::FILE, &outside, "bad line"),
    ] {
        let (mut site, folder) = (site(page(13, ""), &[]), empty("damaged"));
        site.add(name, content.into());
        site.write(&folder.join(NAME)).expect("a site");
        let read = archive::pack(&folder).and_then(|archive| archive::read(&archive));
        let error = format!("{:#}", read.expect_err(reason));
        assert!(error.contains(reason), "{error}");
    }
}
