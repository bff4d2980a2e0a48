name: short-retention
time: 8s
heal: { within: 15s }
workloads: [{ kind: feed, params: { topic: jobs } }]
faults: [{ at: 2s, kind: expiry, params: { of: offsets } }]
expect: [{ from: jobs, to: done }]
