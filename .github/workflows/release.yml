name: Release

on:
  push:
    tags: ['v*']

permissions:
  contents: read

env:
  TAG: ${{ github.ref_name }}

jobs:
  build:
    name: Build twice (Linux, Java 17)
    runs-on: ubuntu-24.04
    timeout-minutes: 40
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      # Without a cache, so that nothing of another run gets into a release.
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 17
      - run: .ci/release-twice "$TAG"
      - run: .ci/release-test "${TAG#v}"
      - run: .ci/distribution "target/release/corrosion-${TAG#v}.tar.gz"
      - run: java -version 2> target/jdk.txt
      - uses: actions/upload-artifact@v7
        with:
          name: release
          path: |
            target/release/
            target/jdk.txt
          if-no-files-found: error

  # A job of its own, so that the build and its plugins never have the right to write.
  publish:
    needs: build
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    permissions:
      actions: read # to download the files of the job "build"
      contents: write
    env:
      GH_TOKEN: ${{ github.token }}
      GH_REPO: ${{ github.repository }}
    steps:
      - run: gh run download "$GITHUB_RUN_ID" --name release
      - name: Attach the files to the release
        run: |
          if gh release view "$TAG" >/dev/null 2>&1; then
            gh release upload "$TAG" release/*
          else
            {
              echo "Read the [changelog]($GITHUB_SERVER_URL/$GH_REPO/blob/$TAG/CHANGELOG.md) before you upgrade. Built with:"
              echo
              sed 's/^/    /' jdk.txt
            } >notes.md
            prerelease=false
            [[ $TAG != *-* ]] || prerelease=true
            gh release create "$TAG" release/* --verify-tag --title "${TAG#v}" --notes-file notes.md --prerelease="$prerelease"
          fi
