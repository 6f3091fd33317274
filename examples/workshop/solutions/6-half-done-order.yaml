# yaml-language-server: $schema=../../../experiments/experiment.schema.json
question: Why has a customer paid for an order that the shop did not confirm?
about: >-
  One process crashed, and was back a moment later. Now a customer has less money, and no confirmed order to show
  for it.
answer: Solved. {confirmed-orders} orders were confirmed, and the crash left no order half done.

# The solution: the coordinator logs each order, and repeats a step until it gets an answer.
variants:
  yours:
    shop:
      values:
        services: { account: { replicas: 1 } }
        orders: { deadlineMs: 2000, protocol: saga, batching: true }

# The rest of the file is the task. Read it, but do not change it.
shop:
  stage: 10
  values:
    services:
      order: { replicas: 1 }
      inventory: { replicas: 1 }
      coordinator: { replicas: 1 }
      search: { replicas: 0 }
      database-failover: { replicas: 0 }
    postgres: { replicas: 0 }
    redis: { enabled: false }
    store: { replicas: 0 }
load: { rate: 8, duration: 6s, warm-up: 1s, clients: 4, scenario: order }
timeline:
  - { at: 3s, fault: account.apply.after-log=crash }
expect:
  - { figure: damaged-orders, max: 0 }
  - invariants: hold
  - { figure: confirmed-orders, min: 10 }
