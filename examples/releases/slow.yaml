# A release of the account service whose debits take half a second longer.
#   npx tristate release start -f examples/releases/slow.yaml
#   helm upgrade shop charts/tristate --reset-then-reuse-values -f examples/releases/slow.yaml
services:
  account:
    canary:
      program: examples/releases/slow
      replicas: 1
      percent: 10
