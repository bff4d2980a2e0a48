name: never-commits
time: 16s
search: false
topics: [{ name: orders }, { name: invoices }]
workloads: [{ kind: feed, params: { topic: orders } }]
faults: [{ every: 4s, kind: crash-client, after: send }]
