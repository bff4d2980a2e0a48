name: unordered
time: 8s
workloads:
  [
    {
      kind: feed,
      params: { topic: changes, value: { account: { id: "a-{{n}}" }, balance: "{{random}}" } },
    },
  ]
faults:
  - { at: 1s, kind: pause-client, params: { ms: 2s } }
  - { at: 5s, kind: crash-client, after: send }
expect: [{ from: changes, to: enriched, by: value.account.id, ordered: true }]
