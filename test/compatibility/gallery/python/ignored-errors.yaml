name: ignored-errors
time: 6s
workloads: [{ kind: feed, params: { topic: orders } }]
faults:
  - at: 2s
    for: 2s
    kind: refusal
    target: { calls: { api: Produce, topic: receipts } }
    params: { error: NOT_ENOUGH_REPLICAS }
expect: [{ from: orders, to: receipts }]
