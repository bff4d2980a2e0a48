# For each change: `.ci/run` in four shards, and the tests and the installed package on Linux, macOS and Windows.
# At night: `.ci/run --all`. GitHub has not run this workflow yet; see test/compatibility/platforms/README.md.
name: test

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: '17 1 * * *'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  checks:
    strategy:
      fail-fast: false
      matrix:
        part: [1, 2, 3, 4, docker]
    runs-on: ubuntu-latest
    timeout-minutes: 360
    env:
      TIERS: ${{ (github.event_name == 'schedule' || github.event_name == 'workflow_dispatch') && '--all' || '' }}
    steps:
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0 # the suite `readme full` clones the repository
      - uses: actions/setup-node@v4
        with:
          node-version: 26
          cache: npm
      - uses: actions/setup-python@v5
        with:
          # The last one is the default. The suites `kafka-python` and `libraries` need the other.
          python-version: |
            3.14
            3.15
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: 25
      - uses: actions/setup-go@v5
        with:
          go-version: '1.27'
          cache: false
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - name: Allow user namespaces
        run: sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0
      - if: matrix.part != 'docker'
        run: .ci/run $TIERS --except docker --shard ${{ matrix.part }}/4
      # These suites start a Docker engine of their own, which needs root.
      - if: matrix.part == 'docker'
        run: sudo --preserve-env env "PATH=$PATH" .ci/run $TIERS docker
      - uses: actions/upload-artifact@v4
        if: failure()
        with:
          name: logs-${{ matrix.part }}
          path: .tap/logs
          include-hidden-files: true

  platforms:
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-latest, macos-latest, windows-latest]
        node: ['26.14', '26']
    runs-on: ${{ matrix.os }}
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-node@v4
        with:
          node-version: ${{ matrix.node }}
          cache: npm
      - run: npm test -- --slow
        shell: bash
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
