name: test-all
on:
  schedule: [{ cron: '17 3 * * 1' }]
  workflow_dispatch:
permissions: { contents: read }

jobs:
  all:
    runs-on: ubuntu-24.04
    timeout-minutes: 300
    steps:
      - uses: actions/checkout@11bd71901bbe5b1630ceea73d27597364c9af683 # v4.2.2
        # The tests of upgrades build the earlier releases from their commits.
        with: { fetch-depth: 0 }
      - uses: actions/setup-node@49933ea5288caeca8642d1e84afbd3f7d6820020 # v4.4.0
        with: { node-version: 24, cache: npm }
      - uses: azure/setup-helm@b9e51907a09c216f16ebe8536097933489208112 # v4.3.0
        with: { version: v4.1.4 }
      - name: Install micromamba, with which the tests install Kubernetes
        run: |
          "$CONDA/bin/conda" create --yes --quiet --override-channels --channel conda-forge --prefix "$RUNNER_TEMP/mamba" micromamba=2
          sudo ln -s "$RUNNER_TEMP/mamba/bin/micromamba" /usr/local/bin/micromamba
      # Some of the tests on demand need root.
      - run: sudo env "PATH=$PATH" CI=true npm run test:all
