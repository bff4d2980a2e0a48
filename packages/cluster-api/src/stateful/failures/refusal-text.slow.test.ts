// A refusal reaches its asker as it was thrown. Everything else that shows it is redacted.

import { inspect } from 'node:util'
import { eventually } from '@actorlog/assert/eventually'
import { Client } from '@actorlog/client'
import { type ActorEvent, RefusalError } from '@actorlog/runtime/actors'
import { actor, entity, readWorkflowRun, workflow } from '@actorlog/stateful-system'
import t from 'tap'
import { System } from '../../actors/system.ts'
import { Cluster } from '../../cluster/cluster.ts'
import { RecordingSdk } from '../fixtures/recording-sdk.ts'

const ANSWER = {
  message: 'Wrong password: 3141 attempts left',
  code: 'password=weak',
  fields: { password: 'is too short', since: new Date(5) },
  auth: 'sms',
}
const SECRET = 'postgres://app:hunter2@db/shop'
const REDACTED = 'postgres://app:[redacted]@db/shop'

function refuse(): never {
  const { message, ...fields } = ANSWER
  const tried = new Map([['db', { errors: [new Error(SECRET)] }]])
  const refusal = new RefusalError(message, { cause: new Error(SECRET) })
  refusal.stack += `\nCaused by: ${SECRET}`
  throw Object.assign(refusal, fields, { tried })
}

function shown(error: unknown) {
  const { message, code, fields, auth, cause, tried, stack } = Object(error)
  return {
    isRefusal: error instanceof RefusalError,
    answer: { message, code, fields, auth },
    causes: [cause.message, tried.get('db').errors[0].message, stack.split('Caused by: ')[1]],
  }
}

const WHOLE = { depth: 9, maxArrayLength: null }
const WANTED = { isRefusal: true, answer: ANSWER, causes: [REDACTED, REDACTED, REDACTED] }
const large = () => {
  throw Object.assign(new RefusalError(ANSWER.message), { code: 'BIG', rows: 'x'.repeat(2e6) })
}
const user = entity('user', { partitions: 1, state: () => ({}), on: { refuse, large } })
const child = workflow('child', { partitions: 1, run: async () => refuse() })
const parent = workflow('parent', {
  partitions: 1,
  async run() {
    this.on('refuse', refuse)
    const ofStep = await this.step('sign up', refuse).catch((error) => error)
    const ofChild = await this.child('check', child, undefined).catch((error) => error)
    await this.receive('end')
    return [shown(ofStep), shown(ofChild.cause)]
  },
})

const warnings = t.capture(process, 'emitWarning')
const sdk = new RecordingSdk()
t.teardown(() => sdk.unregister())
await using cluster = await Cluster.start({ port: 'auto' })

async function start() {
  const system = await System.start({ workers: 0, cluster })
  for (const kind of [user, child, parent]) await system.run(kind)
  return system
}

await t.test('each asker gets it, also from a stored reply and after a replay', async (t) => {
  await using asker = await System.start({ workers: 0, cluster })
  const run = asker.workflow(parent, 'a')
  const keyed = asker.entity(user, 'ada').with({ idempotencyKey: 'once' })
  for (const isLast of [false, true]) {
    await using _owner = await start()
    if (!isLast) await run.start()
    t.strictSame(await keyed.ask.refuse().catch(shown), WANTED)
    t.strictSame(await run.ask('refuse').catch(shown), WANTED)
    await t.rejects(asker.entity(user, 'ada').ask.large(), { message: ANSWER.message, code: 'BIG' })
    await eventually(async () =>
      (await run.status())?.waitingFor.some(({ name }) => name === 'end'),
    )
    if (!isLast) continue
    await run.signal('end')
    t.strictSame(await run.result(), [WANTED, WANTED])
    await asker.workflow(child, 'own').start()
    const ofChild = asker.workflow(child, 'own').result()
    t.strictSame(await ofChild.catch(({ cause }) => shown(cause)), WANTED)
  }
  const durable = actor('form', { journal: 'forms', state: () => ({}), on: { refuse } })
  await t.rejects((await asker.spawn(durable, 'a')).ask.refuse(), ANSWER)
})

await t.test('dead letters, warnings, events, spans and descriptions are redacted', async (t) => {
  await using client = await Client.connect(cluster.bootstrapServers)
  await using system = await start()
  await system.entity(user, 'bob').tell.refuse()
  await system.workflow(child, 'warned').start()
  const texts = () => warnings.calls.map(({ args }) => `${args[0]}`)
  const seen: unknown[] = [
    await eventually(() => texts().find((it) => /user\/bob refused/.test(it))),
    await eventually(() => texts().find((it) => /warned.* has failed/.test(it))),
  ]
  const events: ActorEvent[] = []
  system.watch((event) => void events.push(event))
  await system.workflow(child, 'watched').start()
  seen.push(await eventually(() => events.find(({ type }) => type === 'workflowFailed')))
  seen.push(await system.workflow(child, 'watched').status())
  seen.push((await readWorkflowRun(client, 'parent', 'a'))?.steps.map(({ error }) => error))
  const letters = cluster.consumer({ topics: 'entity.user.dead-letters', from: 'earliest' })
  for await (const { headers } of letters) {
    seen.push(headers.get('dead-letter.error'))
    break
  }
  seen.push(sdk.failures)
  for (const each of seen) t.match(inspect(each, WHOLE), /Wrong password: \[redacted\]/)
  t.notMatch(inspect([seen, texts()], WHOLE), /3141|hunter2|too short|weak/)
})
