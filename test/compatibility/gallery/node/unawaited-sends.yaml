name: unawaited-sends
time: 8s
topics: [{ name: orders }, { name: invoices }]
workloads: [{ kind: feed, params: { topic: orders } }]
faults:
  - every: 2s
    for: 500ms
    kind: refusal
    target: { calls: { api: Produce, topic: invoices } }
    params: { error: NOT_ENOUGH_REPLICAS }
