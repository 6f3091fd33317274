services:
  bonus:
    program: examples/workshop/wrong-cures/bonus-wrong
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
