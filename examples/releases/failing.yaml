# A release of the order service that answers each new order with status 500.
#   npx tristate release start -f examples/releases/failing.yaml
#   helm upgrade shop charts/tristate --namespace shop --reset-then-reuse-values -f examples/releases/failing.yaml
services:
  order:
    canary:
      program: examples/releases/failing
      image: '' # Helm would otherwise reuse the image of an earlier canary
      replicas: 1
      percent: 10
