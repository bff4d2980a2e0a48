name: double-booking
time: 8s
workloads: [{ kind: feed, params: { topic: orders } }]
faults: [{ every: 3s, kind: crash-client, after: fetch }]
expect: [{ command: '"$PYTHON" "$GALLERY/python/double-booking.py" check' }]
