# A tag such as v1.2.3 publishes the image, the chart and the npm package of that version.
name: release
on:
  push: { tags: ['v*'] }
permissions: { contents: read }
defaults: { run: { shell: bash } }

jobs:
  version:
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
      - name: The tag is the version of the package and of the chart
        run: |
          test "v$(jq -r .version package.json)" = "$GITHUB_REF_NAME"
          test "v$(yq .version charts/tristate/Chart.yaml)" = "$GITHUB_REF_NAME"

  gate:
    needs: version
    uses: ./.github/workflows/test-all.yml
    with: { command: 'test:all' }

  image:
    needs: gate
    strategy:
      matrix:
        include:
          - { runner: ubuntu-24.04, arch: amd64 }
          - { runner: ubuntu-24.04-arm, arch: arm64 }
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 30
    permissions: { contents: read, packages: write }
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
      - name: Build and push the image of one architecture
        env: { GH_TOKEN: '${{ github.token }}', ARCH: '${{ matrix.arch }}' }
        run: |
          image="ghcr.io/${GITHUB_REPOSITORY,,}:${GITHUB_REF_NAME#v}-$ARCH"
          docker build --tag "$image" --label "org.opencontainers.image.source=$GITHUB_SERVER_URL/$GITHUB_REPOSITORY" .
          docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$GH_TOKEN"
          docker push "$image"

  publish:
    needs: [gate, image]
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    permissions: { contents: write, packages: write, id-token: write }
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
      - uses: actions/setup-node@8fccf151e3ba8038c300f83b40c8fd1e94f9c5ce # v7.2.0
        with: { node-version: 26, cache: npm }
      - uses: azure/setup-helm@dda3372f752e03dde6b3237bc9431cdc2f7a02a2 # v5.0.0
        with: { version: v4.3.3 }
      - name: Join both architectures under one tag
        env: { GH_TOKEN: '${{ github.token }}' }
        run: |
          image="ghcr.io/${GITHUB_REPOSITORY,,}:${GITHUB_REF_NAME#v}"
          docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$GH_TOKEN"
          docker buildx imagetools create --tag "$image" "$image-amd64" "$image-arm64"
          digest=$(docker buildx imagetools inspect "$image" --format '{{json .Manifest}}' | jq -r .digest)
          echo "IMAGE=$image@$digest" >>"$GITHUB_ENV"
      - name: Store the results of the gate, which `npm run release` demands
        env: { RESULTS: '${{ needs.gate.outputs.results }}' }
        run: mkdir .test-results && base64 --decode <<<"$RESULTS" >.test-results/results.jsonl
      - run: npm run release -- --image "$IMAGE"
      - name: Pack, with the repository that npm's trusted publishing compares
        run: |
          npm pkg set repository.type=git "repository.url=git+$GITHUB_SERVER_URL/$GITHUB_REPOSITORY.git"
          npm pack
      - run: node bootstrap/tristate.mjs console --export tristate-console.html
      - name: Publish the chart, and attach the package and the console to the release
        env: { GH_TOKEN: '${{ github.token }}' }
        run: |
          helm registry login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$GH_TOKEN"
          helm push dist/release/tristate-*.tgz "oci://ghcr.io/${GITHUB_REPOSITORY_OWNER,,}/charts"
          # A repeated job finds the release of its first attempt.
          gh release view "$GITHUB_REF_NAME" >/dev/null ||
            gh release create "$GITHUB_REF_NAME" --verify-tag --generate-notes --notes "Image: $IMAGE"
          gh release upload "$GITHUB_REF_NAME" ./tristate-shop-*.tgz tristate-console.html --clobber
      - name: Publish the package to npm, which must list this workflow as a trusted publisher
        if: vars.PUBLISH_TO_NPM == 'true'
        run: npm publish ./tristate-shop-*.tgz
