# The tests, and the installed package, on Linux, macOS and Windows; the checks of the code on one of them.
# This workflow has not been run yet; only actionlint has checked it.
name: test

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

jobs:
  test:
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-latest, macos-latest, windows-latest]
        node: [20, 22, 24, 26]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-node@v4
        with:
          node-version: ${{ matrix.node }}
          cache: npm
      - run: npm test
      - run: npm run check
        if: ${{ !cancelled() && matrix.os == 'ubuntu-latest' && matrix.node == 22 }}
      - name: Smoke test of the installed package
        if: ${{ !cancelled() }}
        shell: bash
        run: |
          project="$RUNNER_TEMP/project"
          mkdir "$project"
          npm pack -w actorlog --pack-destination "$project"
          cp test/compatibility/platforms/smoke.mjs "$project"
          cd "$project"
          echo '{}' >package.json
          npm install ./actorlog-*.tgz
          node smoke.mjs
