name: acks-one
time: 12s
topics: [{ name: events }]
faults: [{ at: 2s, kind: isolate-leader, for: 9s }]
