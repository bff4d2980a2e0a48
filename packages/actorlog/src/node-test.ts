// `node --import=actorlog/node-test --test`. A `--test-reporter` runs in the parent process, where events have no
// times, and may wait until earlier files have ended. So this module listens in the process of each file.
import { createHook } from 'node:async_hooks'
import { EventEmitter } from 'node:events'
import { isMainThread } from 'node:worker_threads'
import { NodeTestSpans, SPANS_VARIABLE, SpanWriter } from '@actorlog/test-traces/node-test'

/** A process that a test starts inherits the runner's flags and variables, but is no test file. */
const IN_FILE_VARIABLE = 'ACTORLOG_SPANS_IN_TEST_FILE'

const writer = isMainThread ? SpanWriter.open() : undefined
if (writer !== undefined) follow(writer)

function follow(writer: SpanWriter): void {
  const { env, version } = process
  const isFile = env['NODE_TEST_CONTEXT'] && env[IN_FILE_VARIABLE] !== env[SPANS_VARIABLE]
  if (isFile) env[IN_FILE_VARIABLE] = env[SPANS_VARIABLE]
  const spans = new NodeTestSpans(writer, process.cwd(), isFile ? process.argv[1] : undefined)
  process.on('exit', (code) => spans.exited(code))
  onEventsOfTests((events) => {
    if (events === undefined) return writer.giveUp(`Node ${version} hides their events`)
    events.on('test:dequeue', (test) => spans.began(test))
    events.on('test:complete', (test) => spans.ended(test))
    events.on('test:fail', (test) => spans.failed(test))
  })
}

/**
 * Node has no public way to the stream of events in a file's process. But each test is an async resource that has this
 * stream once it is constructed. Unlike a hook of node:test, this starts no runner in a process without tests.
 */
function onEventsOfTests(onFound: (events: EventEmitter | undefined) => void): void {
  /** The root of all tests. With one process for all files, the root is older than this module, and this is a test. */
  let first: { readonly parent?: unknown; readonly reporter?: unknown } | undefined
  let isFound = false
  const find = (): void => {
    if (isFound) return
    isFound = true
    hook.disable()
    onFound(first?.reporter instanceof EventEmitter ? first.reporter : undefined)
  }
  const hook = createHook({
    init(_id, type, _trigger, resource) {
      if (type !== 'Test') return
      const kind = resource.constructor.name
      // This is the parent process, whose tests are files with processes of their own.
      if (kind === 'FileTest') hook.disable()
      else if (first !== undefined) find()
      // A hook has a stream of its own, which gets no events.
      else if (kind !== 'TestHook') {
        first = resource
        // A test may be the only one. It begins only when all files have been loaded.
        queueMicrotask(() => first?.parent && find())
      }
    },
  }).enable()
}
