# Runs every night what takes too long for CI. The log has the command that reproduces each failed seed.
name: Nightly

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  sweep:
    runs-on: ubuntu-latest
    container: swift:6.3-bookworm
    timeout-minutes: 90
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends make git
      - uses: actions/checkout@v5
      # The checkout belongs to the runner's user, and the container's steps run as root.
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: make sweep SECONDS=3600

  upgrade:
    runs-on: ubuntu-latest
    container: swift:6.3-bookworm
    timeout-minutes: 90
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends make git
      - uses: actions/checkout@v5
        with:
          # The previous release is built from the history.
          fetch-depth: 0
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: make test-upgrade

  checks:
    name: ${{ matrix.command }}
    runs-on: ubuntu-latest
    container:
      image: swift:6.3-bookworm
      # The thread sanitizer turns off address randomisation, which Docker's default profile forbids.
      options: --security-opt seccomp=unconfined
    timeout-minutes: 300
    strategy:
      fail-fast: false
      matrix:
        command: [scripts/mutants/planted, make sanitize, make fuzz SECONDS=1800]
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends make git
      - uses: actions/checkout@v5
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: scripts/install tests
      - run: ${{ matrix.command }}
      # The inputs that made a fuzz target fail.
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: findings-${{ strategy.job-index }}
          path: .build-fuzz/*-*-*
          include-hidden-files: true
          if-no-files-found: ignore
