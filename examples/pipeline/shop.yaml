name: shop
time: 45s
cluster: { properties: { num.partitions: 2 } }
applications:
  - { name: intake, command: node intake.js }
  - { name: pricing, command: [python, pricing.py], instances: 2 }
  - { name: billing, command: [java, -cp, lib/*, Billing.java] }
workloads:
  - { kind: feed, params: { topic: orders, rate: 5 } }
faults:
  - { every: 10s, kind: crash-client }
  - { at: 20s, kind: deployment, params: { application: pricing } }
expect:
  - { from: orders, to: invoices }
