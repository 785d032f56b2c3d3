use super::*;

fn fake_site() -> Result<Files> {
    let mut page = Files::default();
    page.add("index.html", "abc".into());
    page.add("examples/build.html", "builder".into());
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
fn rejects_directory_without_page() {
    assert!(build_site(Files::default()).is_err());
}

#[test]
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
        std::fs::create_dir(&unpacked)?;
        let mut tar = exec::command("tar");
        tar.arg("-xzf").arg(dir.join(&name));
        exec::run(tar.args(["--strip-components", "1", "-C"]).arg(&unpacked))?;
        assert_eq!(Files::from_dir(&unpacked)?, site, "{name}");
    }
    Ok(())
}
