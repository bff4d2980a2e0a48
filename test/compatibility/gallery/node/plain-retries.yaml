name: plain-retries
time: 30s
topics: [{ name: payments }]
faults: [{ at: 1s, kind: disconnect, params: { when: amid }, for: 1s }]
