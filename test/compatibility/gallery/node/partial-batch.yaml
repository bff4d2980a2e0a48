name: partial-batch
time: 20s
search: false
heal: { within: 10s }
topics: [{ name: orders }, { name: invoices }]
workloads: [{ kind: feed, params: { topic: orders } }]
faults: [{ at: 2s, kind: pause-client, params: { ms: 4s } }]
