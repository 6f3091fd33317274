# The base images of the shop. A stand-in has the programs, user ids and PATH of the official image.

# Stands in for postgres, redis and nginx.
FROM cluster-test/debian-servers AS servers
ENV PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin:/usr/lib/postgresql/18/bin
RUN usermod --non-unique --uid 999 postgres && chown 999:999 /var/lib/postgresql

FROM cluster-test/debian-nodejs AS nodejs
COPY nodejs /usr/local/bin/node
COPY npm /usr/lib/node_modules/npm
RUN ln -s ../lib/node_modules/npm/bin/npm-cli.js /usr/bin/npm && useradd --uid 1000 --create-home node

# The official image or its stand-in, in which `npm ci` asks ../npm-server on Docker's bridge.
FROM cluster-test/nodejs AS nodejs-with-local-packages
RUN printf 'registry=http://172.17.0.1:4873/\nupdate-notifier=false\n' > ~/.npmrc
