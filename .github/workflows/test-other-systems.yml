# The same tests as in test.yml, on systems for which a release does not wait.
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
        include:
          - { runner: macos-15, node: 24 }
          # The oldest supported system. GitHub retires this runner in spring 2027.
          - { runner: ubuntu-22.04, node: 20.19.0 }
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@11bd71901bbe5b1630ceea73d27597364c9af683 # v4.2.2
      - uses: actions/setup-node@49933ea5288caeca8642d1e84afbd3f7d6820020 # v4.4.0
        with: { node-version: '${{ matrix.node }}', cache: npm }
      - uses: azure/setup-helm@b9e51907a09c216f16ebe8536097933489208112 # v4.3.0
        with: { version: v4.1.4 }
      - run: .ci/run
