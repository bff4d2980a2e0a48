name: gives-up-send
time: 14s
topics: [{ name: orders }, { name: invoices }]
workloads: [{ kind: feed, params: { topic: orders } }]
faults:
  - at: 2s
    for: 500ms
    kind: refusal
    target: { calls: { api: Produce, topic: invoices } }
    params: { error: KAFKA_STORAGE_ERROR }
