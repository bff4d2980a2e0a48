// The same failures for each runner. `run` writes a file for each runner and each of these functions.
const { step } = require('../step.cjs')

const failing = (name) => () => step(name, true)
const passing = () => {}

function gate() {
  let open
  const opened = new Promise((resolve) => {
    open = resolve
  })
  return { open, opened }
}

exports.before = ({ before, test }) => {
  before(failing('file-before'))
  test('never', passing)
}

exports.after = ({ after, test }) => {
  after(failing('file-after'))
  test('ships', passing)
}

exports.suites = ({ describe, before, after, test }) => {
  for (const [name, hook] of Object.entries({ 'suite-before': before, 'suite-after': after }))
    describe(name, () => {
      hook(failing(name))
      test('ships', passing)
    })
}

exports.each = ({ describe, beforeEach, afterEach, test }) => {
  for (const [name, hook] of Object.entries({ 'each-before': beforeEach, 'each-after': afterEach }))
    describe(name, () => {
      hook(failing(name))
      test('ships', passing)
    })
}

/** The second test has ended before the first does its work. */
exports.concurrent = ({ together }) => {
  const { open, opened } = gate()
  together({
    slow: () => opened.then(() => step('slow')),
    quick: () => step('quick', true).finally(open),
  })
}

/** A test has passed, and what it has left behind throws during the next test. */
exports.late = ({ test }) => {
  const { open, opened } = gate()
  test('leaks', () => {
    void opened.then(() => {
      throw new Error('planted')
    })
  })
  test('next', () => {
    open()
    return step('late')
  })
}

exports.only = ({ test }) => {
  test('alone', failing('alone'))
}
