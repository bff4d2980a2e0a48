name: commit-topics
expect: [{ from: orders, to: bookings }, { from: refunds, to: bookings }]
