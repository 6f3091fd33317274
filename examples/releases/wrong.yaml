# A release of the account service that confirms each debit, but never commits it: the order is free.
#   npx tristate release start -f examples/releases/wrong.yaml
#   helm upgrade shop charts/tristate --namespace shop --reset-then-reuse-values -f examples/releases/wrong.yaml
services:
  account:
    canary:
      program: examples/releases/wrong
      image: '' # Helm would otherwise reuse the image of an earlier canary
      replicas: 1
      percent: 10
