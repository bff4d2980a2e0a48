const { describe, test, before, after, beforeEach, afterEach } = require('node:test')

const together = (tests) =>
  describe('together', { concurrency: true }, () => {
    for (const [name, body] of Object.entries(tests)) test(name, body)
  })

module.exports = { describe, test, before, after, beforeEach, afterEach, together }
