name: offsets-outside
time: 22s
topics: [{ name: transfers, partitions: 2 }, { name: ledger, partitions: 2 }]
workloads: [{ kind: feed, params: { topic: transfers } }]
faults: [{ every: 6s, kind: crash-client }]
expect: [{ from: transfers, to: ledger, delivery: exactly-once }]
