// Ties a cluster's life to the hooks of a test file or of a `describe` block.

import { ActorlogError } from '@actorlog/client'
import {
  failedSetUpText,
  type Notes,
  notesOf,
  outcomeOf,
  setUpText,
} from '@actorlog/cluster-history/facts'
import { Cluster } from '../cluster/cluster.ts'
import {
  afterTest,
  failureOf,
  fullNameOf,
  type HookCall,
  hasFailedInJestSetUp,
  listenToJest,
  setUpFailureOf,
  suiteOf,
} from './failed-test.ts'
import { hooksOf, type TestHooks } from './hooks.ts'
import { RunningTests } from './running-tests.ts'
import { SetUpTimes } from './set-up-times.ts'
import {
  createTopics,
  hasRealClock,
  hasRealTimers,
  historyText,
  realNow,
  reportSinceMark,
  startTestCluster,
  type TestClusterOptions,
} from './test-cluster.ts'

const OVERLAP_TEXT =
  'actorlog has no facts for this test, because other tests used its cluster meanwhile; withCluster gives it its own'

/** Options of `useCluster`. */
export interface UseClusterOptions extends TestClusterOptions {
  /**
   * With 'file', the default, all tests of the file or `describe` block share one cluster. With 'test', each gets a new
   * one.
   */
  readonly per?: 'file' | 'test'
  /**
   * Whether a shared cluster is emptied with `cluster.reset()` between tests, and gets its `topics` again. The default
   * is false.
   */
  readonly reset?: boolean
  /** The hooks of the test runner. The default is those of Jest, vitest or node:test, whichever runs the file. */
  readonly hooks?: TestHooks
}

/**
 * Starts a cluster before the tests and closes it after them. The result stands for the cluster of the current test,
 * and can be used in tests and in hooks that are declared later.
 *
 * @example
 * ```ts
 * const cluster = useCluster({ topics: ['orders'] })
 * // Inside a test, give these addresses to any Kafka client.
 * const brokers = () => cluster.bootstrapServers.split(',')
 * ```
 */
export function useCluster(options: UseClusterOptions = {}): Cluster {
  const { per = 'file', reset = false, hooks: given, ...rest } = options
  if (per !== 'file' && per !== 'test') {
    throw new ActorlogError('INVALID_ARGUMENT', `per must be 'file' or 'test', not '${per}'`)
  }
  const hooks = hooksOf(given)
  let cluster: Cluster | undefined
  const start = async (): Promise<void> => {
    cluster = await startTestCluster(rest)
  }
  const close = async (): Promise<void> => {
    await cluster?.close()
  }
  /** What the brokers had noted when the first test began, until a reset. */
  let setUp: Notes | undefined
  const setUpTimes = new SetUpTimes()
  const setUpHistory = async (span: string): Promise<string> => {
    if (per === 'test' || cluster === undefined || !hasRealTimers()) return ''
    return historyText(setUpTimes.of(await cluster.ownBrokers.history.events('run')), rest, span)
  }
  let hasFailedTest = false
  let isUsed = false
  const clean = async (): Promise<void> => {
    if (isUsed && cluster !== undefined) {
      setUp = undefined
      setUpTimes.clear()
      await cluster.reset()
      await createTopics(cluster, rest)
    }
    isUsed = true
  }

  if (per === 'file') {
    hooks.beforeAll(async () => {
      await start()
      // The brokers note nothing before the first mark, and would not know the consumers of later hooks.
      await mark()
    })
    hooks.afterAll(async (call) => {
      try {
        const attach = setUpFailureOf(call, { hasFailedTest, hasRunTest: !isInSetUp })
        const text = attach && (await hookReport())
        if (text) attach?.(text)
      } finally {
        await close()
      }
    })
  }
  // Subtests and concurrent tests run these hooks too, and share the cluster of the test that began first.
  const running = new RunningTests()
  let isMarked = false
  const mark = async (): Promise<void> => {
    isMarked = !running.haveOverlapped && hasRealTimers()
    if (isMarked && cluster !== undefined) await notesOf(cluster.ownBrokers).mark()
  }
  const facts = async (): Promise<string> => {
    if (running.haveOverlapped) return OVERLAP_TEXT
    if (!isMarked || cluster === undefined || !hasRealTimers()) return ''
    const ofSetUp = [
      setUp && setUpText(outcomeOf(setUp, 'first')),
      await setUpHistory('the set-up'),
    ]
    return await reportSinceMark(cluster, rest, ofSetUp.filter(Boolean).join('\n'))
  }
  /** For a `beforeAll` that has failed. After the first test, the facts since the mark are not its own. */
  const hookReport = async (): Promise<string> => {
    if (cluster === undefined || !hasRealTimers()) return ''
    if (!isInSetUp) return await setUpHistory('the hooks')
    const notes = await notesOf(cluster.ownBrokers).read('mark')
    const lines = historyText(notes.history, rest, 'the set-up')
    return [failedSetUpText(outcomeOf(notes, 'first')), lines].filter(Boolean).join('\n')
  }
  let isInSetUp = per === 'file'
  const endSetUp = async (): Promise<void> => {
    isInSetUp = false
    if (isMarked && cluster !== undefined && hasRealTimers())
      setUp = await notesOf(cluster.ownBrokers).read('mark')
  }
  let marksAhead = per === 'file' && !reset
  const ended = new WeakSet<object>()
  let prepared = Promise.resolve()
  listenToJest()
  hooks.beforeEach(async (call) => {
    running.begin(fullNameOf(call))
    afterTest(call, async () => {
      if (!ended.has(Object(call.context))) await end(call)
    })
    if (running.count === 1 && (per === 'test' || reset))
      prepared = per === 'test' ? start() : clean()
    await prepared
    // A mark reads the clock, and would use up a value that a spy on `Date.now` has ready for the test. The mark at the
    // end of the previous test stands in.
    marksAhead &&= running.count === 1 && !hasRealClock()
    if (marksAhead) {
      isInSetUp = false
      // The test's own history has the set-up.
      setUpTimes.clear()
      return
    }
    if (isInSetUp) await endSetUp()
    await mark()
    if (running.count === 1) setUpTimes.testBegan(suiteOf(call), realNow())
  })
  const end = async (call: HookCall): Promise<void> => {
    ended.add(Object(call.context))
    if (!running.end(fullNameOf(call))) {
      const text = hasFailedInJestSetUp() && (await hookReport())
      if (text) failureOf(call, false)?.(text)
      return
    }
    const { count, haveOverlapped } = running
    const attach = failureOf(call, haveOverlapped)
    const text = attach && (await facts())
    hasFailedTest ||= attach !== undefined
    if (count === 0) setUpTimes.testEnded(realNow())
    // The test around a subtest goes on.
    if (count > 0 || marksAhead) await mark()
    else if (per === 'test') await close()
    if (text) attach?.(text)
  }
  hooks.afterEach(end)
  return standIn(() => cluster)
}

/** An object that passes everything on to the current cluster. */
function standIn(current: () => Cluster | undefined): Cluster {
  return new Proxy<Cluster>(Object.create(Cluster.prototype), {
    get(_, name) {
      const cluster = current()
      if (cluster === undefined) {
        if (typeof name === 'symbol' || name === 'then') return undefined
        throw new ActorlogError('NOT_STARTED', `cluster.${name} is used before the cluster runs`, {
          hint: 'use it inside a test, or in a hook declared after useCluster',
        })
      }
      const value: unknown = Reflect.get(cluster, name)
      return typeof value === 'function' && name !== 'constructor' ? value.bind(cluster) : value
    },
  })
}
