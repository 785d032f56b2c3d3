# Deploys `main` to GitHub Pages, with a permanent copy of each release under `vX.Y/`.
name: Pages

on:
  push:
    branches: [main]
  # A release created by a workflow does not trigger `release` events.
  workflow_run:
    workflows: [Release]
    types: [completed]
  workflow_dispatch:

permissions:
  contents: read

concurrency: pages

jobs:
  build:
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v5
      - run: rustup default 1.100
      - uses: Swatinem/rust-cache@v2
        with:
          cache-directories: ~/.cache/raft-playground/tools
      - name: Download the published releases
        # This enables `pipefail`. An error must not deploy a site without the releases.
        shell: bash
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          mkdir releases
          gh release list --exclude-drafts --limit 1000 --json tagName --jq '.[].tagName' | xargs -r -n 1 gh release download --dir releases --pattern '*.tar.gz'
      - run: cargo xtask release --published releases
      - uses: actions/upload-pages-artifact@v5
        with:
          path: target/release-files/raft-playground

  deploy:
    needs: build
    runs-on: ubuntu-24.04
    permissions:
      pages: write
      id-token: write
    environment:
      name: github-pages
      url: ${{ steps.deploy.outputs.page_url }}
    steps:
      - id: deploy
        uses: actions/deploy-pages@v5
