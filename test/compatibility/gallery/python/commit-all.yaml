name: commit-all
expect: [{ from: orders, to: invoices }]
