// Learns from a test runner that a test has failed, and adds text to the report of that test.

/** What a runner has passed to a hook: its `this`, and its first argument. */
export interface HookCall {
  readonly self: unknown
  readonly context: unknown
  /** The second argument. Since 4.1, vitest passes the suite there. */
  readonly suite?: unknown
}

/** Adds text to the report of a failed test. In Jest it throws, so call it last. */
export type Attach = (text: string) => void

/** The global to which a Jest environment passes its events. */
const JEST_LISTENER = 'actorlogTestEvent'

/** The global in which all copies of jest-circus share their listeners, since Jest 30. */
const JEST_HANDLERS = Symbol.for('EVENT_HANDLERS')

/** The global with the test that Jest has started last. After `jest.resetModules()` this module exists twice. */
const JEST_TEST = Symbol.for('actorlog.jestTest')
/** The global that says whether that test had an error before it began. */
const JEST_SET_UP_FAILED = Symbol.for('actorlog.jestSetUpFailed')

/**
 * Jest tells a hook nothing about its test. It has events for that, which jest-circus offers to test files since
 * Jest 30, and before only to an environment.
 */
export function listenToJest(): void {
  const isJest = process.env['JEST_WORKER_ID'] !== undefined || JEST_HANDLERS in globalThis
  if (!isJest || JEST_LISTENER in globalThis) return
  const listener = (event: unknown): void => {
    if (field(event, 'name') !== 'test_start') return
    const test = field(event, 'test')
    Reflect.set(globalThis, JEST_TEST, test)
    Reflect.set(globalThis, JEST_SET_UP_FAILED, listOf(test, 'errors').length > 0)
  }
  Reflect.set(globalThis, JEST_LISTENER, listener)
  // This is all that its `addEventHandler` does. Requiring jest-circus would run a second copy of it, under the test
  // file's mocks, and that copy would put back the matchers that the file has replaced.
  const handlers: unknown = Reflect.get(globalThis, JEST_HANDLERS)
  if (Array.isArray(handlers)) handlers.push(listener)
}

/** For a call of `afterEach`. Undefined if the test has passed, or the runner does not say. */
export function failureOf(
  { self, context }: HookCall,
  haveOverlapped: boolean,
): Attach | undefined {
  const vitest = field(field(context, 'task'), 'result')
  if (field(vitest, 'state') === 'fail') {
    const errors = field(vitest, 'errors')
    return (text) => void (Array.isArray(errors) && appendTo(errors.at(-1), text))
  }
  const diagnostic = field(context, 'diagnostic')
  if (typeof diagnostic === 'function' && field(context, 'error')) {
    // node:test prints the cause. That of a timeout is no object.
    return (text) => {
      if (!appendToCopy(field(context, 'error'), 'cause', text))
        for (const line of text.split('\n')) diagnostic.call(context, line)
    }
  }
  // Mocha has reported the test already, but prints its error at the end.
  const mocha = field(self, 'currentTest')
  if (field(mocha, 'state') === 'failed') return (text) => void appendToCopy(mocha, 'err', text)
  // Among concurrent tests, the one that Jest has started last need not be that of the hook.
  const errors = field(Reflect.get(globalThis, JEST_TEST), 'errors')
  if (haveOverlapped || !Array.isArray(errors) || errors.length === 0) return undefined
  // Jest does not support changing its state, and lists the error of a hook under the test's own.
  return (text) => {
    throw Object.assign(new Error(text), { stack: text })
  }
}

/** For a call of `beforeEach`: equal for the tests of one `describe` block. */
export function suiteOf(call: HookCall): unknown {
  return (
    field(field(call.context, 'task'), 'suite') ??
    field(field(call.self, 'currentTest') ?? Reflect.get(globalThis, JEST_TEST), 'parent') ??
    fullNameOf(call)?.slice(0, -String(field(call.context, 'name')).length)
  )
}

/** Jest gives the error of a `beforeAll` to each test, and runs only its `afterEach` hooks. */
export function hasFailedInJestSetUp(): boolean {
  return Reflect.get(globalThis, JEST_SET_UP_FAILED) === true
}

/**
 * For a call of `afterAll`. Undefined if no hook of the suite has failed. node:test does not say so. There the text is
 * printed if the process fails, unless a failed test of this suite explains that.
 */
export function setUpFailureOf(
  { self, context, suite }: HookCall,
  { hasFailedTest, hasRunTest }: { readonly hasFailedTest: boolean; readonly hasRunTest: boolean },
): Attach | undefined {
  const vitest = [suite, context].find((it) => field(it, 'type') === 'suite')
  if (vitest !== undefined) {
    const [own] = listOf(field(vitest, 'result'), 'errors')
    if (own !== undefined) return (text) => void appendTo(own, text)
    // vitest has reported an inner suite already.
    return hasFailedSuite(vitest) ? print : undefined
  }
  const mocha = field(field(self, 'test'), 'parent')
  if (mocha !== undefined) return hasFailedHook(mocha) ? print : undefined
  isExitExplained ||= hasFailedTest
  if (field(context, 'signal') === undefined || hasFailedTest) return undefined
  return (text) => printAtFailedExit(text, hasRunTest)
}

function hasFailedSuite(task: unknown): boolean {
  if (field(task, 'type') !== 'suite') return false
  return (
    listOf(field(task, 'result'), 'errors').length > 0 || listOf(task, 'tasks').some(hasFailedSuite)
  )
}

function hasFailedHook(suite: unknown): boolean {
  return (
    listOf(suite, '_beforeAll').some((it) => field(it, 'state') === 'failed') ||
    listOf(suite, 'suites').some(hasFailedHook)
  )
}

function print(text: string): void {
  process.stderr.write(`${text}\n`)
}

const OF_OTHER_SUITE =
  'the next lines are of a suite without a failed test, and matter only if its hook has failed'

/** At most one for each call of `useCluster`. */
const textsAtExit: { readonly text: string; readonly hasRunTest: boolean }[] = []
/** A test of any suite has failed. */
let isExitExplained = false

function printAtFailedExit(text: string, hasRunTest: boolean): void {
  if (textsAtExit.push({ text, hasRunTest }) > 1) return
  process.once('exit', (code) => {
    if (code === 0 && !process.exitCode) return
    for (const it of textsAtExit)
      print(it.hasRunTest && isExitExplained ? `${OF_OTHER_SUITE}\n${it.text}` : it.text)
  })
}

/** The names of a test of node:test and of the tests around it, which is the only runner with subtests. */
export function fullNameOf({ context }: HookCall): string | undefined {
  const name = field(context, 'fullName')
  return typeof name === 'string' ? name : undefined
}

/** node:test runs no `afterEach` for a test that calls `t.skip()`, but it runs the test's own `after` hooks. */
export function afterTest({ context }: HookCall, run: () => Promise<void>): void {
  const after = field(context, 'after')
  if (typeof after === 'function') after.call(context, run)
}

/** Several tests may throw one error object, such as that of a shared promise, so each report gets its own copy. */
function appendToCopy(holder: unknown, name: string, text: string): boolean {
  const error = field(holder, name)
  if (typeof field(error, 'message') !== 'string') return false
  // Reporters print only a native error as an error.
  const copy: unknown = Object.setPrototypeOf(new Error(), Object.getPrototypeOf(error))
  // A class may have getters for the first four, which work only on the original.
  for (const key of ['name', 'message', 'stack', 'code', ...Reflect.ownKeys(Object(error))]) {
    if (!(key in Object(error))) continue
    const enumerable = Object.prototype.propertyIsEnumerable.call(error, key)
    const value: unknown = Reflect.get(Object(error), key)
    Object.defineProperty(copy, key, { value, enumerable, writable: true, configurable: true })
  }
  return appendTo(copy, text) && Reflect.set(Object(holder), name, copy)
}

/** Some reporters print the message, and others the stack. False if the value is no error, or cannot be changed. */
export function appendTo(error: unknown, text: string): boolean {
  const [message, stack] = [field(error, 'message'), field(error, 'stack')]
  if (typeof message !== 'string') return false
  const longer = `${message}\n\n${text}\n`
  if (!Reflect.set(Object(error), 'message', longer)) return false
  // Jest replaces a message that node:assert has generated with its own.
  if (field(error, 'generatedMessage') === true)
    Reflect.set(Object(error), 'generatedMessage', false)
  if (typeof stack !== 'string') return true
  const hasMessage = message !== '' && stack.includes(message)
  const whole = hasMessage ? stack.replace(message, () => longer) : `${stack}\n\n${text}`
  return Reflect.set(Object(error), 'stack', whole)
}

function field(value: unknown, name: string): unknown {
  return Reflect.get(Object(value), name)
}

function listOf(value: unknown, name: string): readonly unknown[] {
  const list = field(value, name)
  return Array.isArray(list) ? list : []
}
