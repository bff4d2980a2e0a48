name: rewinds
time: 12s
topics: [{ name: orders }, { name: invoices }]
workloads: [{ kind: feed, params: { topic: orders } }]
faults:
  - at: 2s
    for: 1s
    kind: refusal
    target: { calls: { api: Fetch, topic: orders } }
    params: { error: KAFKA_STORAGE_ERROR }
expect: [{ from: orders, to: invoices, delivery: exactly-once }]
