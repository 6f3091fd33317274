services:
  shipping:
    program: examples/shipping
    replicas: 2
    database: shipping
    routes: [/api/shipments]
    participant: true
    orderBranch: bookShipment
