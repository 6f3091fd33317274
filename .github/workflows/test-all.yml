name: test-all
on:
  schedule: [{ cron: '17 3 * * 1' }]
  workflow_dispatch:
permissions: { contents: read }

jobs:
  all:
    runs-on: ubuntu-24.04
    timeout-minutes: 360
    steps:
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
        # The tests of upgrades build the earlier releases from their commits.
        with: { fetch-depth: 0 }
      - uses: actions/setup-node@48b55a011bda9f5d6aeb4c2d9c7362e8dae4041e # v6.4.0
        with: { node-version: 24, cache: npm }
      - uses: azure/setup-helm@dda3372f752e03dde6b3237bc9431cdc2f7a02a2 # v5.0.0
        with: { version: v4.1.4 }
      - name: Install micromamba, with which the tests install Kubernetes
        run: |
          "$CONDA/bin/conda" create --yes --quiet --override-channels --channel conda-forge --prefix "$RUNNER_TEMP/mamba" micromamba=2
          sudo ln -s "$RUNNER_TEMP/mamba/bin/micromamba" /usr/local/bin/micromamba
      # Some of the tests on demand need root.
      - run: sudo env "PATH=$PATH" CI=true npm run test:all
