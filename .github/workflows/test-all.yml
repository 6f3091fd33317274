name: test-all
on:
  schedule: [{ cron: '17 3 * * 1' }]
  workflow_dispatch:
  workflow_call:
permissions: { contents: read }

jobs:
  shard:
    strategy:
      fail-fast: false
      matrix: { shard: [1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12] }
    runs-on: ubuntu-24.04
    timeout-minutes: 360
    steps:
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
        # The tests of upgrades build the earlier releases from their commits.
        with: { fetch-depth: 0 }
      - uses: azure/setup-helm@dda3372f752e03dde6b3237bc9431cdc2f7a02a2 # v5.0.0
        with: { version: v4.1.4 }
      - name: Install micromamba, with which the tests install Kubernetes
        run: |
          "$CONDA/bin/conda" create --yes --quiet --override-channels --channel conda-forge --prefix "$RUNNER_TEMP/mamba" micromamba=2
      # The cluster's engine is built from the machine's own mirror of packages, which must be a mirror of Debian.
      - name: Run the units as root on Debian
        env: { SHARD: '${{ matrix.shard }}/${{ strategy.job-total }}' }
        run: |
          docker run --name units --init --privileged --cgroupns host --env CI --env SHARD \
            --volume /dev:/dev --volume /var/tmp --volume "$PWD:/checkout:ro" --workdir /srv/tristate \
            --volume "$RUNNER_TEMP/mamba/bin/micromamba:/usr/local/bin/micromamba:ro" \
            --volume "$(command -v helm):/usr/local/bin/helm:ro" --interactive node:24-bookworm bash -e <<'END'
          cp -R /checkout/. .
          apt-get update -q </dev/null
          apt-get install -q -y iproute2 </dev/null
          npm run test:all -- --shard "$SHARD"
          END
      - name: Print the results and logs
        if: ${{ !cancelled() }}
        run: |
          docker cp units:/srv/tristate/.test-results .
          tail -n +1 .test-results/results.jsonl .test-results/*.log
