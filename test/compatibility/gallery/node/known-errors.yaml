name: known-errors
time: 8s
workloads: [{ kind: feed, params: { topic: orders } }]
faults: [{ at: 1s, kind: request-errors, params: { api: Produce } }]
expect: [{ from: orders, to: invoices }]
