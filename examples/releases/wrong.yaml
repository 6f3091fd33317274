# A release of the account service that confirms each debit, but never commits it: the order is free.
#   npx tristate release start -f examples/releases/wrong.yaml
#   helm upgrade shop charts/tristate --reset-then-reuse-values -f examples/releases/wrong.yaml
services:
  account:
    canary:
      program: examples/releases/wrong
      replicas: 1
      percent: 10
