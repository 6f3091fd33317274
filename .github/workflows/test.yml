name: test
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
          # The oldest supported Node, and the newest.
          - { runner: ubuntu-24.04, node: 26 }
          - { runner: ubuntu-24.04, node: latest }
          - { runner: ubuntu-24.04-arm, node: 26 }
    runs-on: ${{ matrix.runner }}
    # On two fast cores, .ci/run takes about 20 minutes. The estimates for .ci/run-more add up to about 45.
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        # The test of an upgrade builds the last release from its commit.
        with: { fetch-depth: 0 }
      - uses: actions/setup-node@8fccf151e3ba8038c300f83b40c8fd1e94f9c5ce # v7.2.0
        with: { node-version: '${{ matrix.node }}', cache: npm }
      - uses: azure/setup-helm@dda3372f752e03dde6b3237bc9431cdc2f7a02a2 # v5.0.0
        with: { version: v4.3.3 }
      - run: .ci/run
      - run: .ci/run-more
        if: ${{ !cancelled() }}

  kind:
    strategy:
      fail-fast: false
      matrix: { runner: [ubuntu-24.04, ubuntu-24.04-arm] }
    runs-on: ${{ matrix.runner }}
    # Installs the chart with the official images, and restores a backup. The gate and the search run the other checks.
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        # The checks of upgrades build the earlier releases from their commits.
        with: { fetch-depth: 0 }
      - uses: actions/setup-node@8fccf151e3ba8038c300f83b40c8fd1e94f9c5ce # v7.2.0
        with: { node-version: 26, cache: npm }
      - uses: azure/setup-helm@dda3372f752e03dde6b3237bc9431cdc2f7a02a2 # v5.0.0
        with: { version: v4.3.3 }
      - uses: helm/kind-action@ef37e7f390d99f746eb8b610417061a60e82a6cc # v1.14.0
        with:
          # Earlier versions limit the CPU of kindnet, which delays connections under NetworkPolicies.
          version: v0.33.0
          kubectl_version: v1.37.0
          cluster_name: tristate
          config: deploy/kind/two-workers.yaml
      - run: docker build --tag tristate:0.11.0 .
      - run: kind load docker-image tristate:0.11.0 --name tristate
      - run: >-
          npm run test:cluster -- --context kind-tristate --disposable '^persistence: emptied servers'
