# A patch release of Pulsar can change what the plug-in relies on, without any change here.
name: Newest Pulsar
on:
  schedule:
    - cron: '17 3 * * 1'
  workflow_dispatch:
permissions:
  contents: read
jobs:
  line:
    strategy:
      fail-fast: false
      matrix:
        pulsar: ['4.0', '4.2', '5.0']
    runs-on: ubuntu-24.04
    container:
      image: debian:12
      options: --shm-size=1g
    timeout-minutes: 180
    steps:
      - run: apt-get update -q && apt-get install -q -y --no-install-recommends git ca-certificates procps
      - uses: actions/checkout@v4
      - uses: ./.github/actions/tools
      - run: .ci/run install build
      - run: .ci/pulsar ${{ matrix.pulsar }}
      - uses: actions/upload-artifact@v4
        if: failure()
        with:
          name: test-reports-${{ matrix.pulsar }}
          path: '**/target/*-reports/'
