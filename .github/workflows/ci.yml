name: CI
on:
  push:
    branches: [main]
  pull_request:
permissions:
  contents: read
concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: true
jobs:
  verify:
    strategy:
      fail-fast: false
      matrix:
        # A pull request gets only .ci/run. Each line of Pulsar has its own job.
        script: >-
          ${{ fromJSON(github.event_name == 'pull_request' && '["run"]' || '["run",
          "long install build tagged peer upgrade", "long install build pulsar-4.0 faults-4.0 damaged-upgrade mixed-cluster",
          "long install build pulsar-4.2 calls-4.0 calls-5.0", "long install build pulsar-5.0 pulsar-5.0.1 drill"]') }}
    runs-on: ubuntu-24.04
    # The scripts install what they need from Debian's packages.
    container:
      image: debian:12
      options: --shm-size=1g
    timeout-minutes: 150
    steps:
      # Without git, the checkout has no history, from which .ci/compatibility builds the last release.
      - run: apt-get update -q && apt-get install -q -y --no-install-recommends git ca-certificates procps
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0
      - uses: ./.github/actions/tools
      - run: .ci/${{ matrix.script }}
      - uses: actions/upload-artifact@v4
        if: failure()
        with:
          name: test-reports-${{ strategy.job-index }}
          path: '**/target/*-reports/'
