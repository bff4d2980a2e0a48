# Fails on purpose: the leader is still dead when the faults end, and the cluster gets 200 ms to recover.
name: too little time
cluster: { brokers: 3 }
topics:
  - { name: orders, partitions: 2, replicas: 3, config: { min.insync.replicas: 2 } }
workloads:
  - { kind: queue, params: { producers: 2, readers: 1, rate: 20 } }
  - { kind: group }
faults:
  - { at: 100ms, kind: delay, for: 100ms }
  - { at: 200ms, kind: partition, target: { links: { from: controller, to: all } }, for: 100ms }
  - { at: 500ms, kind: kill, target: leader of orders-0, for: 10s }
time: 1s
heal: { within: 200ms }
