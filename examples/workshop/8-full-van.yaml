# yaml-language-server: $schema=../../experiments/experiment.schema.json
question: Why are some paid orders never delivered?
about: >-
  The van has 20 places, and more than 20 customers order. The shop may reject an order for which it has no place.
  But it has taken the money of customers whose parcels never arrive.
answer: Solved. {confirmed-orders} orders were confirmed, and each has a place in the van.

# Your part is the code in delivery/book-delivery.ts. Change nothing in this file.
variants:
  yours:
    shop: { example: workshop/delivery }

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
load: { rate: 10, duration: 5s, warm-up: 0s, clients: 6, scenario: order, protocol: tcc }
timeline:
  # The shop's decisions reach the delivery service late.
  - { at: 0s, fault: 'delivery.confirm.after-receive=delay:800' }
expect:
  - { figure: damaged-orders, max: 0 }
  - invariants: hold
  - { figure: confirmed-orders, min: 10 }
