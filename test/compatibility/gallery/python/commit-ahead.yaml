name: commit-ahead
time: 16s
workloads: [{ kind: feed, params: { topic: clicks, rate: 2 } }]
faults: [{ every: 5s, kind: crash-client, after: commit }]
