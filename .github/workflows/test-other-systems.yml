# The same tests as in test.yml, on further systems.
name: test-other-systems
on:
  push: { branches: [main] }
  pull_request:
permissions: { contents: read }

jobs:
  tests:
    strategy:
      fail-fast: false
      matrix:
        runner:
          - macos-15
          # The oldest supported system. GitHub retires this runner in spring 2027.
          - ubuntu-22.04
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
        # The test of an upgrade builds the last release from its commit.
        with: { fetch-depth: 0 }
      - uses: actions/setup-node@48b55a011bda9f5d6aeb4c2d9c7362e8dae4041e # v6.4.0
        with: { node-version: 26, cache: npm }
      - uses: azure/setup-helm@dda3372f752e03dde6b3237bc9431cdc2f7a02a2 # v5.0.0
        with: { version: v4.1.4 }
      - run: .ci/run
      - run: .ci/run-more
        if: ${{ !cancelled() }}
