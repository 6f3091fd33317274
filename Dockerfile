# One image for all processes of the shop: the command says which.
#
#     docker build --tag tristate .
#     docker buildx build --platform linux/amd64,linux/arm64 --tag tristate .

# The mirror of Docker's official images, as a prefix that ends in a slash.
ARG TRISTATE_MIRROR=
# The URL of a mirror of npm's registry. The build does not see the npm settings of its host.
ARG TRISTATE_NPM_MIRROR=

FROM ${TRISTATE_MIRROR}node:26-trixie-slim AS build
ARG TRISTATE_NPM_MIRROR
WORKDIR /app
COPY package.json package-lock.json ./
RUN npm ci --ignore-scripts --no-audit --no-fund ${TRISTATE_NPM_MIRROR:+--registry="$TRISTATE_NPM_MIRROR"}
COPY . .
RUN node bootstrap/build.mjs && node bootstrap/build/image.mjs

# Packages for the programs that are not bundled, without their source maps and type declarations.
FROM ${TRISTATE_MIRROR}node:26-trixie-slim AS packages
ARG TRISTATE_NPM_MIRROR
WORKDIR /app
COPY package.json package-lock.json ./
RUN npm ci --omit=dev --ignore-scripts --no-audit --no-fund \
      ${TRISTATE_NPM_MIRROR:+--registry="$TRISTATE_NPM_MIRROR"} \
 && find node_modules -type f \( -name '*.map' -o -name '*.d.ts' \) -delete
# Runs the install scripts that `allowScripts` does not forbid. An addon without a prebuilt binary needs a compiler.
RUN addons=$(node -p "const { allowScripts = {} } = require('./package.json'); \
      Object.entries(require('./package-lock.json').packages) \
        .filter(([path, one]) => path && one.hasInstallScript && !one.dev && fs.existsSync(path)) \
        .map(([path]) => path.split('node_modules/').pop()) \
        .filter((name) => allowScripts[name] !== false).join(' ')") \
 && if [ -n "$addons" ] && ! npm rebuild $addons; then \
      apt-get update && apt-get install --yes --no-install-recommends ca-certificates python3 make g++ \
      && npm rebuild $addons; \
    fi

FROM ${TRISTATE_MIRROR}node:26-trixie-slim
LABEL org.opencontainers.image.title="tristate" \
      org.opencontainers.image.description="A shop that shows what every remote call can end in: success, failure, timeout" \
      org.opencontainers.image.licenses="Apache-2.0" \
      org.opencontainers.image.version="0.11.0" \
      org.opencontainers.image.base.name="node:26-trixie-slim"
ENV NODE_ENV=production
# Half of these threads may look up names. Each dead container can occupy one for seconds.
ENV UV_THREADPOOL_SIZE=64
# glibc returns the memory that V8's compiler threads have freed.
ENV GLIBC_TUNABLES=glibc.malloc.arena_max=1:glibc.malloc.trim_threshold=262144
WORKDIR /app
COPY --from=packages /app/node_modules node_modules
COPY --from=build /app/dist/image ./
# The bytecode of the services, which they would otherwise compile at each start.
ENV TRISTATE_CODE_CACHE=/app/code-cache
RUN node bootstrap/build/fill-code-cache.mjs
USER 1000:1000
# Node itself is the first process, so that SIGTERM reaches it.
ENTRYPOINT ["node"]
CMD ["dist/bundle/services/monolith/main.js"]
