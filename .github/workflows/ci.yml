# What a change must pass: `.ci/run`, on Debian 12 with Swift 6.3. That is the linters, all tests, the shipped
# experiments in virtual time, the packages, and a short fuzz run. It installs what it needs from Debian and PyPI.
name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

jobs:
  run:
    runs-on: ubuntu-latest
    container: swift:6.3-bookworm
    timeout-minutes: 90
    steps:
      # `.ci/run` installs all else; git must be there before the checkout.
      - run: apt-get update && apt-get install -y --no-install-recommends make git
      - uses: actions/checkout@v5
      # The checkout belongs to the runner's user, and the container's steps run as root.
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: .ci/run
