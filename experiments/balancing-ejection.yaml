# yaml-language-server: $schema=experiment.schema.json
question: Does outlier ejection avoid an instance that fails every request?
answer: >-
  Yes. With ejection, {failure-rate in ejection} of the requests failed while the instance was broken, against
  {failure-rate in without} without it.
about: >-
  One of three instances rejects all its requests, while its probes stay healthy. No strategy notices this. With
  ejection, the control plane compares the failures in the heartbeats, takes the instance out of the traffic, and tries it
  again after ten seconds.
zh:
  question: 异常实例剔除能绕开一个所有请求都失败的实例吗？
  answer: 能。实例故障期间，开启剔除时有 {failure-rate in ejection} 的请求失败，不开启时为 {failure-rate in without}。
  about: 三个实例中的一个拒绝所有请求，而探针仍然正常。任何策略都发现不了它。开启剔除后，控制面比较心跳中的失败数，把该实例移出流量，十秒后再试。
shop: { stage: 10, values: { services: { inventory: { replicas: 3 } } } }
load: { rate: 150, duration: 18s, warm-up: 2s, scenario: hot-sku }
variants:
  without: { balance: { eject: false } }
  ejection: { balance: { eject: true } }
timeline:
  - { at: 2s, for: 9s, fail: inventory-2 }
figures:
  - { figure: failure-rate, during: 2s-11s }
  - { figure: share, of: inventory-2, during: 4s-11s }
expect:
  - { figure: failure-rate, during: 2s-11s, variant: without, min: 30% }
  - { figure: failure-rate, during: 2s-11s, variant: ejection, max: 3% }
  - { figure: share, of: inventory-2, during: 4s-11s, variant: ejection, max: 0% }
  - { figure: share, of: inventory-2, during: 15s-18s, min: 25% }
