# Builds the commit of a version tag, and attaches its files to that release. bin/release has run the tests.
name: Release
on:
  push:
    tags: ['v[0-9]+.[0-9]+.[0-9]+*']
permissions:
  contents: read
jobs:
  build:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      # Without a cache, so that no earlier run can change what is released.
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: 17
      - run: bin/release-files "${GITHUB_REF_NAME#v}"
      - uses: actions/upload-artifact@v4
        with:
          name: release
          path: target/release/
          if-no-files-found: error
  # A job of its own, so that no plug-in of the build gets the right to write.
  attach:
    needs: build
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    permissions:
      contents: write
    env:
      GH_TOKEN: ${{ github.token }}
      GH_REPO: ${{ github.repository }}
    steps:
      - uses: actions/download-artifact@v4
        with:
          name: release
      - run: |
          sha512sum --check ./*.sha512
          if ! gh release view "$GITHUB_REF_NAME" >/dev/null; then
            prerelease=false
            [[ $GITHUB_REF_NAME != *-* ]] || prerelease=true
            gh release create "$GITHUB_REF_NAME" --verify-tag --draft --prerelease="$prerelease" \
              --title "Ack Recovery ${GITHUB_REF_NAME#v}" --notes "See CHANGELOG.md in the archive."
          fi
          gh release upload "$GITHUB_REF_NAME" ./* --clobber
