# Publishes the tested build, together with the engine versions from the previous release.
name: Release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

# Each release builds on the previous release's archive, so run them one at a time.
concurrency: release

jobs:
  test:
    uses: ./.github/workflows/test.yml

  release:
    needs: test
    runs-on: ubuntu-24.04
    permissions:
      contents: write
    env:
      GH_TOKEN: ${{ github.token }}
    steps:
      - uses: actions/checkout@v5
      - uses: actions/download-artifact@v5
        with:
          name: page
          path: dist
      - run: rustup default 1.95
      # This step fails if GitHub is unreachable, so a release never silently drops older engines.
      - id: last
        run: gh release list --exclude-drafts --limit 1 --json tagName --jq '.[] | "tag=" + .tagName' >> "$GITHUB_OUTPUT"
      - if: steps.last.outputs.tag == ''
        run: cargo xtask release --page dist --tag "$GITHUB_REF_NAME"
      - if: steps.last.outputs.tag != ''
        env:
          LAST: ${{ steps.last.outputs.tag }}
        run: |
          gh release download "$LAST" --pattern '*.tar.gz' --output earlier.tar.gz
          cargo xtask release --page dist --tag "$GITHUB_REF_NAME" --earlier earlier.tar.gz
      - working-directory: target/release-files
        run: gh release create "$GITHUB_REF_NAME" --verify-tag --generate-notes ./*.tar.gz ./*.tgz SHA256SUMS

  npm:
    needs: release
    # Opt-in, because a fork may not have an npm package.
    if: vars.PUBLISH_TO_NPM == 'true'
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/setup-node@v5
        with:
          node-version: 20
          registry-url: https://registry.npmjs.org
      - env:
          GH_TOKEN: ${{ github.token }}
        run: gh release download "$GITHUB_REF_NAME" --repo "$GITHUB_REPOSITORY" --pattern '*.tgz'
      - env:
          NODE_AUTH_TOKEN: ${{ secrets.NPM_TOKEN }}
        run: npm publish ./*.tgz
