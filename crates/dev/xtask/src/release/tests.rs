use super::*;
use crate::files::hex_digest;

fn fake_site() -> Result<Files> {
    let mut page = Files::default();
    page.add("index.html", "abc".into());
    page.add("NOTICE", "notice".into());
    page.add("examples/gallery.html", "gallery".into());
    build_site(page)
}

#[test]
fn site_lists_checksums_of_all_other_files() -> Result<()> {
    let site = fake_site()?;
    let checksums = site.text(CHECKSUM_FILE)?;
    // The standard SHA-256 test vector for "abc".
    let abc = "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad";
    assert!(checksums.contains(&format!("{abc}  index.html\n")), "{checksums}");
    assert_eq!(checksums.lines().count(), site.names().count() - 1);
    Ok(())
}

#[test]
fn rejects_directory_without_page_or_notice() {
    for name in ["index.html", "NOTICE"] {
        let mut page = Files::default();
        page.add(name, Vec::new());
        assert!(build_site(page).is_err(), "only {name}");
    }
}

#[test]
#[ignore = "needs Node"]
fn archive_and_npm_package_contain_the_site() -> Result<()> {
    let site = fake_site()?;
    let dir = exec::report_dir("release-tests")?;
    write_release(&site, &dir)?;
    let checksums = crate::files::read_text(&dir.join(CHECKSUM_FILE))?;
    for extension in ["tar.gz", "tgz"] {
        let name = format!("{PACKAGE_NAME}-{VERSION}.{extension}");
        let digest = hex_digest(&std::fs::read(dir.join(&name))?);
        assert!(checksums.contains(&format!("{digest}  {name}\n")), "{checksums}");

        let unpacked = dir.join(extension);
        archive::unpack(&dir.join(&name), &unpacked)?;
        assert_eq!(Files::from_dir(&unpacked)?, site, "{name}");
    }
    Ok(())
}

#[test]
fn site_keeps_latest_patch_of_each_release() -> Result<()> {
    let dir = exec::report_dir("permanent-tests")?;
    exec::remove_dir(&dir)?;
    for version in ["7.1.2", "7.1.10", "7.2.0", "7.3.0-rc.1"] {
        let mut release = Files::default();
        release.add("index.html", version.into());
        release.write(&dir.join(PACKAGE_NAME))?;
        let name = format!("{PACKAGE_NAME}-{version}.tar.gz");
        std::fs::rename(archive::pack(&dir)?, dir.join(name))?;
    }
    let site = dir.join(PACKAGE_NAME);
    permanent::add_copies(&dir, &site)?;

    let files = Files::from_dir(&site)?;
    assert_eq!(files.text("v7.1/index.html")?, "7.1.10");
    assert_eq!(files.text("v7.2/index.html")?, "7.2.0");
    assert_eq!(files.names().count(), 3);
    Ok(())
}

#[test]
#[ignore = "needs Node"]
fn hosted_site_links_to_its_release_once_that_is_published() -> Result<()> {
    let mut page = Files::default();
    page.add("NOTICE", "notice".into());
    page.add_from_disk("index.html", &exec::root().join("index.html"))?;
    page.add_from_disk("examples/snippets.js", &exec::root().join("www/examples/snippets.js"))?;
    exec::remove_dir(&exec::report_dir("hosted-tests")?)?;
    let archives = exec::report_dir("hosted-tests/archives")?;
    let dir = exec::report_dir("hosted-tests/site")?;
    let copy = permanent::OWN_DIRECTORY;
    let links_to_copy = |name: &str| -> Result<bool> {
        Ok(crate::files::read_text(&dir.join(name))?.contains(&format!("{copy}/\"")))
    };

    write_hosted_site(page.clone(), &archives, &dir)?;
    assert!(!links_to_copy("index.html")? && !links_to_copy("examples/snippets.js")?);

    write_release(&build_site(page.clone())?, &archives)?;
    write_hosted_site(page, &archives, &dir)?;
    assert!(links_to_copy("index.html")? && links_to_copy("examples/snippets.js")?);
    assert!(!links_to_copy(&format!("{copy}/index.html"))?);
    Ok(())
}
