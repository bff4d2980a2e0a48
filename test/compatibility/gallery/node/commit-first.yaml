name: billing
time: 40s
topics: [{ name: orders, partitions: 2 }, { name: invoices, partitions: 2 }]
workloads: [{ kind: feed, params: { topic: orders, rate: 10 } }] # unique keys; values from a template or a file
faults: [{ every: 12s, kind: crash-client }] # kills and restarts the application
expect: [{ from: orders, to: invoices, by: key, delivery: at-least-once }] # or exactly-once; ordered: true
