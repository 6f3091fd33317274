# yaml-language-server: $schema=../../../experiments/experiment.schema.json
question: Why do customers get errors while a crawler visits the shop?
about: >-
  Since a price comparison site began to crawl old links, the shop turns customers away whenever its database is a
  little slower than usual. The shop has a cache, and few customers.
answer: Solved. The customers were served, and a request needed {statements} SQL statements on average.

# A wrong cure: the cache remembers each missing product, but the crawler rarely asks for a product twice.
variants:
  yours:
    settings:
      cache:
        singleFlight: on
        staleWhileRevalidate: on
        jitter: off
        nullMarker: on
        filter: off
        localCopies: off

# The rest of the file is the task. Read it, but do not change it.
shop:
  stage: 7
  values:
    services:
      monolith: { replicas: 1, databasePoolSize: 3 }
      search: { replicas: 0 }
      database-failover: { replicas: 0 }
    postgres: { replicas: 0 }
load: { rate: 100, duration: 11s, warm-up: 2s, scenario: { absent-sku: 85, hot-sku: 12, browse: 3 } }
timeline:
  - { at: 4s, delay: primary, by: 100ms }
figures:
  - { figure: cache-hit-rate, during: 0s-3s }
expect:
  - { figure: success-rate, scenario: [hot-sku, browse], during: 7s-11s, min: 90% }
  - { figure: statements, during: 0s-3s, max: 0.4 }
  - { figure: requests, scenario: absent-sku, min: 800 }
