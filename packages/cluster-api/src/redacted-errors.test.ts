// No error is stored or printed with its credentials.
import { eventually } from '@actorlog/assert/eventually'
import { topic } from '@actorlog/client'
import { textWithoutCredentials } from '@actorlog/io-node/credentials'
import { RefusalError } from '@actorlog/runtime/actors'
import { actor, entity, processor } from '@actorlog/stateful-system'
import t from 'tap'
import { System } from './actors/system.ts'
import { Cluster } from './cluster/cluster.ts'
import { codec } from './schemas/codec.ts'

const TEXT = 'cannot connect to postgres://app:hunter2hunter2@db/shop'
const REDACTED = /postgres:\/\/app:\[redacted\]@db/
const fail = (): never => {
  throw new Error(TEXT)
}

async function firstError(cluster: Cluster, topics: string): Promise<string | undefined> {
  for await (const { headers } of cluster.consumer({ topics, from: 'earliest' }))
    return headers.get('dead-letter.error')
  return undefined
}

t.test("a consumer's dead letter has no password, whatever was thrown", async (t) => {
  await using cluster = await Cluster.start()
  await cluster.producer().send('orders', { value: 'book' })
  const padded = `${'.'.repeat(960)}${TEXT}`
  const thrown = [new Error(TEXT), TEXT, padded, { url: TEXT, auth: 'hunter2' }]
  for (const [at, error] of thrown.entries()) {
    const consumer = cluster.consumer({ topics: 'orders', from: 'earliest' })
    const running = consumer.run(() => Promise.reject(error), { deadLetter: `dead-${at}` })
    await consumer.reach('latest')
    await Promise.all([consumer.close(), running])
    const text = await firstError(cluster, `dead-${at}`)
    t.match(text, /postgres:\/\/app:\[reda/)
    t.notMatch(text, /hunter/)
  }
})

t.test('no part of the password in a connection string is left', async (t) => {
  for (const [given, wanted] of [
    ['postgres://app:p@ss@db/shop?by=a@b', 'postgres://app:[redacted]@db/shop?by=a@b'],
    ['Server=db;Uid=app;Pwd=hunter2;', 'Server=db;Uid=app;Pwd=[redacted];'],
    ['AccountName=app;AccountKey=aGk=;', 'AccountName=app;AccountKey=[redacted];'],
  ] as const)
    t.equal(textWithoutCredentials(given), wanted)
})

t.test('an error that is cut within an emoji still gets its dead letter', async (t) => {
  await using cluster = await Cluster.start()
  await using system = await System.start({ workers: 0, cluster })
  system.watch(() => {})
  const emojis = '🙂'.repeat(600)
  const input = topic('views', { key: codec.string, value: codec.json(), partitions: 1 })
  await cluster.producer().send(input, { key: 'a', value: 1 })
  const consumer = cluster.consumer({ topics: input, from: 'earliest' })
  const running = consumer.run(() => Promise.reject(new Error(emojis)), { deadLetter: 'dead' })
  await consumer.reach('latest')
  await Promise.all([consumer.close(), running])
  t.match(await firstError(cluster, 'dead'), /🙂\ufffd$/)
  const process = (): never => {
    throw new Error('ab', { cause: emojis })
  }
  await system.run(processor('count', { input, retry: { attempts: 1 }, process }))
  t.match(await firstError(cluster, 'count-dead-letters'), /🙂\ufffd$/)
})

t.test('the warnings of actors, entities and processors have no password', async (t) => {
  const warnings: string[] = []
  t.capture(process, 'emitWarning', (text: unknown) => void warnings.push(String(text)))
  await using cluster = await Cluster.start()
  await using system = await System.start({ workers: 0, cluster })
  const refuse = (): never => {
    throw new RefusalError(TEXT)
  }
  const cart = entity('cart', { partitions: 1, retry: { attempts: 1 }, on: { fail, refuse } })
  const input = topic('views', { key: codec.string, value: codec.json(), partitions: 1 })
  await cluster.producer().send(input, { key: 'a', value: 1 })
  await system.run(cart)
  await system.run(processor('count', { input, retry: { attempts: 1 }, process: fail }))
  await system.entity(cart, 'a').tell.fail()
  await system.entity(cart, 'a').tell.refuse()
  await (await system.spawn(actor('plain', { on: { fail } }), 'a')).tell.fail()
  for (const kind of [/cart.* is a dead letter/, /cart.* refused/, /count/, /plain.* failed/])
    t.match(
      await eventually(() => warnings.find((it) => kind.test(it) && /app:/.test(it))),
      REDACTED,
    )
  t.notMatch(warnings.join(), /hunter2/)
})
