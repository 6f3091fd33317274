services:
  tickets:
    program: examples/tickets
    replicas: 2
    database: tickets
    routes: [/api/tickets]
    participant: true
    calls: [coordinator]
