# A tag vVERSION builds the tarball, .deb and .rpm for amd64 and arm64, and an image for both. They are published in the repository
# that the workflow runs in: the files with their checksums as a release, the image in its container registry.
#
# A manual run (workflow_dispatch) builds the same and publishes nothing, even if it is started on a tag.
name: Release

on:
  push:
    tags: ["v[0-9]*"]
  workflow_dispatch:

permissions:
  contents: read

jobs:
  packages:
    strategy:
      # A failure on one architecture does not cancel the other, whose packages are kept with the run.
      fail-fast: false
      matrix:
        include:
          - {architecture: amd64, runner: ubuntu-24.04}
          - {architecture: arm64, runner: ubuntu-24.04-arm}
    runs-on: ${{ matrix.runner }}
    container: swift:6.3-bookworm
    timeout-minutes: 60
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends make git xz-utils
      - uses: actions/checkout@v5
      # The checkout belongs to another user than the container's, and the programs name their commit.
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: make package
      - name: Check that the tag is the program's version
        if: github.ref_type == 'tag'
        run: test "$(.build/release/hearsay --version)" = "hearsay ${GITHUB_REF_NAME#v}"
      - run: cp -r .build/package packages
      - uses: actions/upload-artifact@v7
        with:
          name: packages-${{ matrix.architecture }}
          path: packages
          if-no-files-found: error

  # Each architecture's image must become healthy on its own hardware, before anything is published.
  start-image:
    needs: packages
    # Also when the other architecture has no packages.
    if: ${{ !cancelled() }}
    strategy:
      fail-fast: false
      matrix:
        include:
          - {architecture: amd64, runner: ubuntu-24.04}
          - {architecture: arm64, runner: ubuntu-24.04-arm}
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v5
      - uses: actions/download-artifact@v8
        with:
          name: packages-${{ matrix.architecture }}
          path: packages
      - run: docker build --tag hearsay --file deploy/container/Containerfile packages
      - name: Start the image, and wait until it is healthy
        run: |
          docker run --detach --name node --read-only hearsay
          state() { docker inspect --format '{{.State.Status}} {{.State.Health.Status}}' node; }
          while [ "$(state)" = "running starting" ]; do sleep 1; done
          docker logs node
          state
          test "$(state)" = "running healthy"

  # What `publish` builds, in a job that has no permission to write.
  trial-image:
    if: github.event_name == 'workflow_dispatch'
    needs: packages
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
      - uses: actions/download-artifact@v8
        with:
          pattern: packages-*
          path: packages
          merge-multiple: true
      - uses: docker/setup-qemu-action@v4
      - uses: docker/setup-buildx-action@v4
      - name: Build the image without pushing it
        run: docker buildx build --platform linux/amd64,linux/arm64 --file deploy/container/Containerfile packages

  publish:
    if: github.event_name == 'push'
    needs: [packages, start-image]
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    permissions:
      contents: write
      packages: write
    env:
      GH_TOKEN: ${{ github.token }}
    steps:
      - uses: actions/checkout@v5
      - uses: actions/download-artifact@v8
        with:
          pattern: packages-*
          path: packages
          merge-multiple: true
      - uses: docker/setup-qemu-action@v4
      - uses: docker/setup-buildx-action@v4
      - name: Build and push the image
        run: |
          image=ghcr.io/${GITHUB_REPOSITORY,,}:${GITHUB_REF_NAME#v}
          docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$GH_TOKEN"
          docker buildx build --push --platform linux/amd64,linux/arm64 --tag "$image" --metadata-file image.json \
            --label "org.opencontainers.image.source=$GITHUB_SERVER_URL/$GITHUB_REPOSITORY" \
            --file deploy/container/Containerfile packages
          echo "$image@$(jq -r '."containerimage.digest"' image.json)" >packages/IMAGE
      - name: Write the checksums
        working-directory: packages
        run: sha256sum hearsay* IMAGE >SHA256SUMS
      - name: Attach the files to the release
        run: |
          gh release view "$GITHUB_REF_NAME" >/dev/null 2>&1 ||
            gh release create "$GITHUB_REF_NAME" --verify-tag --notes "Image: \`$(cat packages/IMAGE)\`. Changes: see CHANGELOG.md."
          gh release upload "$GITHUB_REF_NAME" packages/* --clobber
