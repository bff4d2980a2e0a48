name: commit-zero
time: 10s
search: false
topics: [{ name: orders, partitions: 1 }, { name: invoices }]
workloads: [{ kind: feed, params: { topic: orders } }]
faults: [{ at: 2s, kind: crash-client, after: send }]
