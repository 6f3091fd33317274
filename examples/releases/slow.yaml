# A release of the account service whose debits take half a second longer.
#   npx tristate release start -f examples/releases/slow.yaml
#   helm upgrade shop charts/tristate --namespace shop --reset-then-reuse-values -f examples/releases/slow.yaml
services:
  account:
    canary:
      program: examples/releases/slow
      image: '' # Helm would otherwise reuse the image of an earlier canary
      replicas: 1
      percent: 10
