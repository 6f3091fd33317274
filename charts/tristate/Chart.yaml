apiVersion: v2
name: tristate
description: A shop that shows what every remote call can end in, success, failure, timeout.
type: application
version: 0.11.0
appVersion: 0.11.0
kubeVersion: '>=1.30.0-0'
keywords: [distributed-systems, microservices, two-phase-commit, saga, failover, demo]
# The icon of the web console, so that the package needs no other site.
icon: data:image/svg+xml;base64,PHN2ZyB4bWxucz0iaHR0cDovL3d3dy53My5vcmcvMjAwMC9zdmciIHZpZXdCb3g9IjAgMCAzMiAzMiI+PHJlY3Qgd2lkdGg9IjMyIiBoZWlnaHQ9IjMyIiByeD0iNyIgZmlsbD0iIzFiMWExZiIgLz48Y2lyY2xlIGN4PSI4IiBjeT0iMTYiIHI9IjMuNiIgZmlsbD0iIzViOWRmZiIgLz48cGF0aCBkPSJNMTYgMTEuMiAyMC44IDE2IDE2IDIwLjggMTEuMiAxNnoiIGZpbGw9IiNmZjdhMzMiIC8+PGNpcmNsZSBjeD0iMjQiIGN5PSIxNiIgcj0iMy4xIiBmaWxsPSJub25lIiBzdHJva2U9IiNmNGYxZWEiIHN0cm9rZS13aWR0aD0iMS40IiBzdHJva2UtZGFzaGFycmF5PSIyIDEuMiIgLz48L3N2Zz4=
annotations:
  artifacthub.io/category: skip-prediction
  artifacthub.io/license: Apache-2.0
  artifacthub.io/images: |
    - name: tristate
      image: tristate:0.11.0
      platforms: [linux/amd64, linux/arm64]
    - name: postgres
      image: postgres:18
    - name: redis
      image: redis:8
    - name: nginx
      image: nginx:1.30
  artifacthub.io/changes: |
    - kind: added
      description: An added service can get data of its own from an order.
    - kind: changed
      description: A database whose data has moved to a later stage refuses connections.
    - kind: changed
      description: Under Argo CD, a change of the databases needs evolve.fromStage.
    - kind: changed
      description: The image is built on Debian 13, and nginx must be 1.27.4 or newer.
    - kind: security
      description: An external database gets TLS if it offers TLS, and log-ins are rate-limited.
