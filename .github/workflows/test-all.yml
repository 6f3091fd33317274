# Runs the search each night, and the gate when release.yml calls it.
name: test-all
on:
  schedule: [{ cron: '17 3 * * *' }]
  workflow_dispatch:
    inputs:
      command: { type: choice, options: ['test:search', 'test:all'] }
  workflow_call:
    inputs:
      command: { type: string, required: true }
    outputs:
      results:
        description: .test-results/results.jsonl, in Base64
        value: ${{ jobs.units.outputs.results }}
permissions: { contents: read }

jobs:
  units:
    runs-on: ubuntu-24.04
    # The gate takes about 95 minutes on two fast cores, and the search has a budget of 180.
    timeout-minutes: ${{ inputs.command == 'test:all' && 150 || 240 }}
    env:
      COMMAND: ${{ inputs.command == 'test:all' && 'test:all' || 'test:search -- --minutes 180' }}
    outputs: { results: '${{ steps.gate.outputs.results }}' }
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        # The tests of upgrades build the earlier releases from their commits.
        with: { fetch-depth: 0 }
      - uses: azure/setup-helm@dda3372f752e03dde6b3237bc9431cdc2f7a02a2 # v5.0.0
        with: { version: v4.3.3 }
      - name: Install micromamba, with which the tests install Kubernetes
        run: |
          "$CONDA/bin/conda" create --yes --quiet --override-channels --channel conda-forge --prefix "$RUNNER_TEMP/mamba" micromamba=2
      - name: Restore the results of earlier searches, which decide what runs next
        if: inputs.command != 'test:all'
        uses: actions/cache/restore@55cc8345863c7cc4c66a329aec7e433d2d1c52a9 # v6.1.0
        with:
          path: .test-results/results.jsonl
          key: search-${{ github.run_id }}-${{ github.run_attempt }}
          restore-keys: search-
      # The cluster's engine is built from the machine's own mirror of packages, which must be a mirror of Debian.
      - name: Run the units as root on Debian
        run: |
          docker run --name units --init --privileged --cgroupns host --env CI --env COMMAND \
            --volume /dev:/dev --volume /var/tmp --volume "$PWD:/checkout:ro" --workdir /srv/tristate \
            --volume "$RUNNER_TEMP/mamba/bin/micromamba:/usr/local/bin/micromamba:ro" \
            --volume "$(command -v helm):/usr/local/bin/helm:ro" --interactive node:26-bookworm bash -e <<'END'
          cp -R /checkout/. .
          apt-get update -q </dev/null
          apt-get install -q -y iproute2 </dev/null
          npm run $COMMAND
          END
      - name: Print the results and logs
        if: ${{ !cancelled() }}
        run: |
          docker cp units:/srv/tristate/.test-results .
          tail -n +1 .test-results/results.jsonl .test-results/*.log
      - name: Hand the results of the gate to the release
        id: gate
        if: inputs.command == 'test:all'
        run: echo "results=$(base64 --wrap 0 .test-results/results.jsonl)" >>"$GITHUB_OUTPUT"
      - if: ${{ !cancelled() && inputs.command != 'test:all' }}
        uses: actions/cache/save@55cc8345863c7cc4c66a329aec7e433d2d1c52a9 # v6.1.0
        with:
          path: .test-results/results.jsonl
          key: search-${{ github.run_id }}-${{ github.run_attempt }}
