# Runs the simulator on new seeds and the upgrade tests every night. The log has the command that reproduces each failed seed.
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
