services:
  delivery:
    program: examples/workshop/wrong-cures/delivery-wrong
    replicas: 1
    database: delivery
    participant: true
    orderBranch: bookDelivery
  courier:
    program: examples/workshop/courier
    replicas: 1
    database: courier
    participant: true
    orderBranch: acceptParcel
