# Deploys the latest release to GitHub Pages.
name: Pages

on:
  # A release created by a workflow does not trigger `release` events.
  workflow_run:
    workflows: [Release]
    types: [completed]
  workflow_dispatch:

permissions:
  contents: read
  pages: write
  id-token: write

concurrency: pages

jobs:
  deploy:
    runs-on: ubuntu-24.04
    environment:
      name: github-pages
      url: ${{ steps.deploy.outputs.page_url }}
    steps:
      - env:
          GH_TOKEN: ${{ github.token }}
        run: gh release download --repo "$GITHUB_REPOSITORY"
      - run: |
          sha256sum --check SHA256SUMS
          tar -xzf raft-playground-*.tar.gz
      - uses: actions/upload-pages-artifact@v4
        with:
          path: raft-playground
      - id: deploy
        uses: actions/deploy-pages@v4
