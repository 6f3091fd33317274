services:
  bonus:
    program: examples/workshop/solutions/bonus-solved
    replicas: 1
    database: bonus
    participant: true
    orderBranch: awardPoints
  courier:
    program: examples/workshop/courier
    replicas: 1
    database: courier
    participant: true
    orderBranch: acceptParcel
