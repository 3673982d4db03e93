name: Weekly
on:
  schedule:
    - cron: '17 3 * * 6'
  workflow_dispatch:
permissions:
  contents: read
jobs:
  verify:
    strategy:
      fail-fast: false
      matrix:
        script:
          - weekly install build tagged seeds peer
          - weekly install build pulsar-4.0 faults-4.0
          - weekly install build pulsar-4.2 faults-4.2
          - weekly install build pulsar-5.0 faults-5.0
          - weekly install build applications across-lines mutations
          - weekly install build drills replacement
          - weekly install build volumes damaged-upgrade
          - weekly install build two-stores chart-uri
    runs-on: ubuntu-24.04
    # The scripts install what they need from Debian's packages.
    container:
      image: debian:12
      options: --shm-size=1g
    timeout-minutes: 180
    steps:
      # Without git, the checkout has no history, from which the stage damaged-upgrade builds the releases.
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
