# The seeds 1 to 200 on each Pulsar line, see docs/development/faults.md. About 90 hours of runners in total, so it is started by hand.
name: Fault tests
on:
  workflow_dispatch:
permissions:
  contents: read
jobs:
  seeds:
    strategy:
      fail-fast: false
      matrix:
        pulsar: ['4.0', '4.2', '5.0']
        seed: [1, 26, 51, 76, 101, 126, 151, 176]
    runs-on: ubuntu-24.04
    timeout-minutes: 300
    steps:
      - uses: actions/checkout@v4
      # The image has Maven, and the JDKs 17 and 21 in /usr/lib/jvm. Partitions and full disks need root.
      - run: sudo --preserve-env env "PATH=$PATH" bin/fault-test --pulsar ${{ matrix.pulsar }} --seed ${{ matrix.seed }} --runs 25
      - uses: actions/upload-artifact@v4
        if: failure()
        with:
          name: pulsar-${{ matrix.pulsar }}-seed-${{ matrix.seed }}
          path: |
            target/fault-test/*/*/*.json
            target/fault-test/*/*/*/out
            target/fault-test/*/*/*/err
