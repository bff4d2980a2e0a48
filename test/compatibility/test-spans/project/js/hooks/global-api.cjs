// For Jest, and for vitest with `--globals`.
const { describe, test, beforeAll: before, afterAll: after, beforeEach, afterEach } = globalThis

function together(tests) {
  for (const [name, body] of Object.entries(tests)) test.concurrent(name, body)
}

module.exports = { describe, test, before, after, beforeEach, afterEach, together }
