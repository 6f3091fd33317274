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
      - uses: actions/checkout@11bd71901bbe5b1630ceea73d27597364c9af683 # v4.2.2
      - name: The tag is the version of the package and of the chart
        run: |
          test "v$(jq -r .version package.json)" = "$GITHUB_REF_NAME"
          test "v$(yq .version charts/tristate/Chart.yaml)" = "$GITHUB_REF_NAME"

  test:
    needs: version
    uses: ./.github/workflows/test.yml

  image:
    needs: test
    strategy:
      matrix:
        include:
          - { runner: ubuntu-24.04, arch: amd64 }
          - { runner: ubuntu-24.04-arm, arch: arm64 }
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 30
    permissions: { contents: read, packages: write }
    steps:
      - uses: actions/checkout@11bd71901bbe5b1630ceea73d27597364c9af683 # v4.2.2
      - name: Build and push the image of one architecture
        env: { GH_TOKEN: '${{ github.token }}', ARCH: '${{ matrix.arch }}' }
        run: |
          image="ghcr.io/${GITHUB_REPOSITORY,,}:${GITHUB_REF_NAME#v}-$ARCH"
          docker build --tag "$image" --label "org.opencontainers.image.source=$GITHUB_SERVER_URL/$GITHUB_REPOSITORY" .
          docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$GH_TOKEN"
          docker push "$image"

  publish:
    needs: image
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    permissions: { contents: write, packages: write }
    steps:
      - uses: actions/checkout@11bd71901bbe5b1630ceea73d27597364c9af683 # v4.2.2
      - uses: actions/setup-node@49933ea5288caeca8642d1e84afbd3f7d6820020 # v4.4.0
        with: { node-version: 24, cache: npm }
      - uses: azure/setup-helm@b9e51907a09c216f16ebe8536097933489208112 # v4.3.0
        with: { version: v4.1.4 }
      - name: Join both architectures under one tag
        env: { GH_TOKEN: '${{ github.token }}' }
        run: |
          image="ghcr.io/${GITHUB_REPOSITORY,,}:${GITHUB_REF_NAME#v}"
          docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$GH_TOKEN"
          docker buildx imagetools create --tag "$image" "$image-amd64" "$image-arm64"
          digest=$(docker buildx imagetools inspect "$image" --format '{{json .Manifest}}' | jq -r .digest)
          echo "IMAGE=$image@$digest" >>"$GITHUB_ENV"
      - run: npm run release -- --image "$IMAGE"
      - run: npm pack
      - name: Publish the chart, and attach the package to the release
        env: { GH_TOKEN: '${{ github.token }}' }
        run: |
          helm registry login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$GH_TOKEN"
          helm push dist/release/tristate-*.tgz "oci://ghcr.io/${GITHUB_REPOSITORY_OWNER,,}/charts"
          gh release create "$GITHUB_REF_NAME" ./tristate-shop-*.tgz --verify-tag --generate-notes --notes "Image: $IMAGE"
      - name: Publish the package to npm, if the repository has a token
        env: { NPM_TOKEN: '${{ secrets.NPM_TOKEN }}' }
        run: |
          [ -n "$NPM_TOKEN" ] || { echo '::notice::Without the secret NPM_TOKEN, the package is not sent to npm.'; exit; }
          registry=$(npm config get registry)
          npm config set "${registry#https:}:_authToken" "$NPM_TOKEN"
          npm publish ./tristate-shop-*.tgz
