name: idle-producer
time: 8s
heal: { within: 15s }
workloads: [{ kind: feed, params: { topic: orders, rate: 5 } }]
faults: [{ at: 2s, kind: expiry, params: { of: producers } }]
expect: [{ from: orders, to: receipts, delivery: exactly-once }]
