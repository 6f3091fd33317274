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
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        # The test of an upgrade builds the last release from its commit.
        with: { fetch-depth: 0 }
      - uses: actions/setup-node@8fccf151e3ba8038c300f83b40c8fd1e94f9c5ce # v7.2.0
        with: { node-version: 26, cache: npm }
      - uses: azure/setup-helm@dda3372f752e03dde6b3237bc9431cdc2f7a02a2 # v5.0.0
        with: { version: v4.3.3 }
      - run: .ci/run
      - run: .ci/run-more
        if: ${{ !cancelled() }}
