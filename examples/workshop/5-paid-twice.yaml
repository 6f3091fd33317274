# yaml-language-server: $schema=../../experiments/experiment.schema.json
question: Why have some customers paid twice for one purchase?
about: >-
  Payments were slow for a few seconds. Afterwards, some customers found two charges for one purchase. The
  accountant sees nothing wrong, because every charge has its order. Each customer must pay once, and must get a
  confirmation.
answer: Solved. {confirmed-orders} purchases were confirmed, and none was charged twice.

# Your part: the behaviour of the customers' app. You may change `timeout`, and the keys under `retry`.
variants:
  yours:
    load:
      timeout: 1s
      retry: { attempts: 10, backoff: 200ms, key: new, retry-after: on }

# The rest of the file is the task. Read it, but do not change it.
shop:
  stage: 10
  values:
    services:
      order: { replicas: 1 }
      inventory: { replicas: 1 }
      account: { replicas: 1 }
      coordinator: { replicas: 1 }
      search: { replicas: 0 }
      database-failover: { replicas: 0 }
    postgres: { replicas: 0 }
    redis: { enabled: false }
    store: { replicas: 0 }
load: { rate: 6, duration: 8s, warm-up: 1s, clients: 6, scenario: order }
timeline:
  # For a while, each payment takes four seconds.
  - { at: 1s, for: 4s, fault: 'account.apply.after-receive=delay:4000' }
expect:
  - { figure: double-charges, max: 0 }
  - { figure: success-rate, min: 90% }
  - { figure: confirmed-orders, min: 40 }
  - invariants: hold
