name: no-commit-on-revoke
time: 16s
topics: [{ name: signups, partitions: 2 }, { name: mails }]
workloads: [{ kind: feed, params: { topic: signups } }]
faults: [{ at: 2s, kind: rebalance-storm, for: 12s }]
expect: [{ from: signups, to: mails, delivery: exactly-once }]
