# yaml-language-server: $schema=../../experiments/experiment.schema.json
question: Why can customers not find the order that they have just paid for?
about: >-
  The shop confirms an order, and the next page says that this order does not exist. A few seconds later it is
  there. The primary database has no capacity to spare, so it may answer at most a third of the reads.
answer: Solved. No customer missed an order, and the primary answered {primary-reads} of the reads.

# Your part. You may change the values of this variant, and add other values under `consistency`.
variants:
  yours:
    shop:
      values:
        services: { monolith: { databasePoolSize: 8 } }
        consistency: { default: eventual, waitMs: 100 }

# The rest of the file is the task. Read it, but do not change it.
shop:
  stage: 5
  values:
    services: { monolith: { replicas: 1 } }
    postgres: { replicas: 1 }
load: { rate: 60, duration: 6s, warm-up: 2s, scenario: hot-sku }
timeline:
  - { at: 0s, lag: replicas, by: 2s }
expect:
  - { figure: stale-reads, max: 0% }
  - { figure: primary-reads, max: 33% }
  - { figure: requests, scenario: hot-sku, min: 300 }
