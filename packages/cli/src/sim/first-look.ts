// The scenario for a first simulation: a small cluster on a bad day, as a starting point for one's own.

/** The scenario's text. */
export const FIRST_LOOK = `# A scenario: a cluster, its workload, and the faults it has to survive.
#   actorlog sim bad-day.yaml --seeds 100
name: a bad day
cluster: { brokers: 3 }
topics:
  - { name: orders, partitions: 3, replicas: 3, config: { min.insync.replicas: 2 } }
workloads:
  - { kind: queue, params: { producers: 2, readers: 1, rate: 20 } }
faults:
  - { at: 2s, kind: kill, target: leader of orders-0, for: 3s }
  - { at: 8s, kind: partition, target: { links: { from: controller, to: all } }, for: 3s }
  - { at: 14s, kind: pause, target: leader of orders-1, for: 11s }
  - { at: 27s, kind: power-failure, target: any, for: 2s }
time: 30s
`
