// Short uses of entities, processors and durable actors. Each resolves with a list of what is wrong.
import { isDeepStrictEqual } from 'node:util'
import { eventually } from '@actorlog/assert/eventually'
import { actor, entity, processor, System } from 'actorlog/actors'
import { WAIT_MS } from './rollout.mjs'
import { whileProgressing } from './while-progressing.mjs'

const PAGES = 360
const PAGE = 'x'.repeat(10_000)

/** Runs `use` in a new system; resolves with its result, and with what the system and the process have reported. */
async function inSystem(cluster, use) {
  const system = await System.start({ workers: 0, cluster, askTimeout: WAIT_MS })
  const failures = []
  system.watch(({ name, error }) => error && failures.push(`${name}: ${error.message}`))
  try {
    return { result: await use(system), failures }
  } catch (error) {
    throw new Error([error.message, ...failures.slice(0, 2)].join('; '))
  } finally {
    await system.close()
  }
}

/** Each creates its topics, and a second system continues what the first has stored. */
export async function eachKind(prefix, admin, app) {
  const state = () => ({ n: 0 })
  const counter = entity(`${prefix}-counter`, { partitions: 1, state, on: { add: (s) => ++s.n } })
  const words = processor(`${prefix}-words`, {
    input: `${prefix}-lines`,
    keyBy: ({ value }) => `${value}`,
    state,
    process: (s) => s.n++,
  })
  const tally = actor('tally', {
    journal: `${prefix}-journal`,
    snapshotEvery: 2,
    state,
    apply: (s, n) => {
      s.n += n
    },
    on: {
      add(s) {
        this.persist(1)
        return s.n
      },
    },
  })
  await admin.admin.createTopics({ name: `${prefix}-lines`, partitions: 1 })
  const wrong = []
  for (const round of [1, 2]) {
    const ofEntity = (system) =>
      system.run(counter).then(() => system.entity(counter, 'a').ask.add())
    const ofProcessor = async (system) => {
      await admin.producer().send(`${prefix}-lines`, { value: 'word' })
      const job = await system.run(words)
      await eventually(async () => (await job.get('word'))?.n >= round, {
        what: 'it is counted',
        timeoutMs: WAIT_MS,
      })
      return (await job.get('word')).n
    }
    const ofActor = async (system) => {
      const ref = await system.spawn(tally, 'a')
      return (await Promise.all([ref.ask.add(), ref.ask.add(), ref.ask.add()])).at(-1)
    }
    const { result, failures } = await inSystem(app, (system) =>
      Promise.all([ofEntity, ofProcessor, ofActor].map((use) => use(system))),
    )
    if (!isDeepStrictEqual(result, [round, round, 3 * round]))
      wrong.push(`${result} in round ${round}`)
    wrong.push(...failures)
  }
  return wrong
}

/** At the quota of `slow`, the outputs take three times as long as a transaction may by default. */
export async function backlogUnderQuota(admin, slow) {
  await admin.admin.createTopics(['ids', 'pages'].map((name) => ({ name, partitions: 3 })))
  const ids = Array.from({ length: PAGES }, (_, at) => ({ key: `${at}`, value: '' }))
  await admin.producer().sendAll('ids', ids)
  const render = processor('render', {
    input: 'ids',
    process(_, { key }) {
      this.send('pages', { key, value: PAGE })
    },
  })
  const keys = []
  const pages = admin.consumer({ topics: 'pages', from: 'earliest', isolation: 'read_committed' })
  void pages.run(({ key }) => void keys.push(`${key}`))
  await inSystem(slow, async (system) => {
    await system.run(render)
    await whileProgressing('all pages are committed', () => keys.length, PAGES)
  })
  await pages.close()
  const distinct = new Set(keys).size
  return distinct === keys.length ? [] : [`${keys.length} pages for ${distinct} ids`]
}

/** A setting that is refused must not take the ones with it that the data depends on. */
export async function ownTopics({ admin }) {
  const needed = [
    [/changelog$|-snapshots$/, 'cleanup.policy', 'compact'],
    [/inbox$|dead-letters$|-repartition$|-journal$/, 'retention.ms', '-1'],
  ]
  const names = (await admin.listTopics()).map(({ name }) => name)
  const wrong = []
  for (const { name, partitions } of await admin.describeTopics(names)) {
    if (partitions.some(({ replicas }) => replicas.length !== 3))
      wrong.push(`${name} lacks replicas`)
    const [, setting, wanted] = needed.find(([pattern]) => pattern.test(name)) ?? []
    if (setting === undefined) continue
    const configs = await admin.describeConfigs({ type: 'topic', name })
    const { value } = configs.find((config) => config.name === setting)
    if (value !== wanted) wrong.push(`${name} has ${setting}=${value}`)
  }
  return wrong
}
