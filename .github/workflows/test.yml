name: test
on:
  push: { branches: [main] }
  pull_request:
  workflow_call:
permissions: { contents: read }

jobs:
  tests:
    strategy:
      fail-fast: false
      matrix:
        include:
          # The oldest supported Node, and the newest.
          - { runner: ubuntu-24.04, node: 20.19.0 }
          - { runner: ubuntu-24.04, node: latest }
          - { runner: ubuntu-24.04-arm, node: 24 }
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@11bd71901bbe5b1630ceea73d27597364c9af683 # v4.2.2
      - uses: actions/setup-node@49933ea5288caeca8642d1e84afbd3f7d6820020 # v4.4.0
        with: { node-version: '${{ matrix.node }}', cache: npm }
      - uses: azure/setup-helm@b9e51907a09c216f16ebe8536097933489208112 # v4.3.0
        with: { version: v4.1.4 }
      - run: .ci/run

  kind:
    strategy:
      fail-fast: false
      matrix: { runner: [ubuntu-24.04, ubuntu-24.04-arm] }
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@11bd71901bbe5b1630ceea73d27597364c9af683 # v4.2.2
      - uses: actions/setup-node@49933ea5288caeca8642d1e84afbd3f7d6820020 # v4.4.0
        with: { node-version: 24, cache: npm }
      - uses: azure/setup-helm@b9e51907a09c216f16ebe8536097933489208112 # v4.3.0
        with: { version: v4.1.4 }
      - uses: helm/kind-action@a1b0e391336a6ee6713a0583f8c6240d70863de3 # v1.12.0
        with:
          # Earlier versions limit the CPU of kindnet, which delays connections under NetworkPolicies.
          version: v0.33.0
          kubectl_version: v1.37.0
          cluster_name: tristate
          config: deploy/kind/cluster.yaml
      - run: docker build --tag tristate:0.3.0 .
      - run: kind load docker-image tristate:0.3.0 --name tristate
      - run: npm run test:cluster -- --context kind-tristate
