name: gives-up
time: 10s
heal: { within: 25s }
workloads: [{ kind: feed, params: { topic: jobs } }]
faults:
  - at: 1s
    for: 8s
    kind: refusal
    target: { calls: { api: Produce, topic: done } }
    params: { error: NOT_ENOUGH_REPLICAS }
expect: [{ from: jobs, to: done }]
