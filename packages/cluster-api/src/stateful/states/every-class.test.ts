// Each class of the platform arrives equal in each place, or is refused by its name. A class that a later Node adds
// fails this test until it has a sample.
// biome-ignore-all lint/suspicious/noExplicitAny: the types of Node lack some of its classes.
import { once } from 'node:events'
import { createServer } from 'node:net'
import { isDeepStrictEqual, types } from 'node:util'
import t from 'tap'
import { System } from '../../actors/system.ts'
import { Cluster } from '../../cluster/cluster.ts'
import { codec } from '../../schemas/codec.ts'
import { type Places, plainPlaces, storedPlaces } from '../fixtures/value-places.ts'
import { KEPT, OTHERS, sampleOf } from '../fixtures/value-samples.ts'

/** The samples that take a while to make. */
async function awaitedSamples(): Promise<Record<string, unknown>> {
  const list = Promise.withResolvers()
  const observer = new PerformanceObserver(list.resolve)
  observer.observe({ type: 'mark' })
  performance.mark('a')
  const request = Promise.withResolvers()
  const pull = (controller: any) => request.resolve(controller.byobRequest)
  void new ReadableStream({ type: 'bytes', pull })
    .getReader({ mode: 'byob' })
    .read(new Uint8Array(1))
  await using server = createServer((socket) => socket.destroy()).listen(0, '127.0.0.1')
  await once(server, 'listening')
  const socket = new WebSocket(`ws://127.0.0.1:${Object(server.address()).port}`)
  await once(socket, 'close')
  const samples = {
    WebSocket: socket,
    CryptoKey: await crypto.subtle.generateKey({ name: 'HMAC', hash: 'SHA-256' }, true, ['sign']),
    PerformanceEntry: new PerformanceMark('a'),
    PerformanceObserverEntryList: await list.promise,
    ReadableStreamBYOBRequest: await request.promise,
  }
  observer.disconnect()
  return samples
}

for (const [name, sample] of Object.entries(await awaitedSamples())) OTHERS[name] = () => sample

const NAMES = [...Object.keys(KEPT), ...Object.keys(OTHERS)]

/** A message refuses these for a field, whose name it gives. */
const REFUSED_PARTS: Record<string, string> = { MessageChannel: 'MessagePort', Crypto: 'function' }

/** Node gives some objects a subclass of its own. */
function isNamedIn(text: string, name: string): boolean {
  const names = [name, Object(sampleOf(name).value).constructor.name, REFUSED_PARTS[name] ?? name]
  return new RegExp(`(?:a|instance of) (?:${names.join('|')})\\b`, 'i').test(text)
}

function refusalOf(name: string, error: any): string {
  if (error.code === 'ACTOR_NOT_ENCODABLE' && isNamedIn(error.message, name)) return 'refused'
  return error.cause instanceof Error ? refusalOf(name, error.cause) : `failed: ${error.message}`
}

/** The samples whose verdict is wrong. */
async function wrongIn(
  place: Places[string],
  isRight: (name: string, verdict: string) => boolean,
): Promise<string[]> {
  const verdicts = await Promise.all(
    NAMES.map((name) => place(name).catch((error) => refusalOf(name, error))),
  )
  return NAMES.flatMap((name, at) => {
    const verdict = verdicts[at] ?? ''
    return (name in KEPT ? verdict === 'equal' : isRight(name, verdict))
      ? []
      : `${name}: ${verdict}`
  })
}

t.test('each class has a sample', async (t) => {
  const classes = [globalThis, Temporal].flatMap((owner) =>
    Object.getOwnPropertyNames(owner).filter(
      (name) => /^[A-Z]/.test(name) && typeof Reflect.get(owner, name) === 'function',
    ),
  )
  t.same(
    classes.filter((name) => !NAMES.includes(name)),
    [],
  )
  const isOfItsClass = (name: string) =>
    name === 'Proxy' ||
    sampleOf(name).value instanceof (Reflect.get(globalThis, name) ?? Reflect.get(Temporal, name))
  t.same(
    classes.filter((name) => !isOfItsClass(name)),
    [],
  )
})

t.test(
  'a plain actor gets an equal value, a clone, a copy with a warning, or nothing',
  async (t) => {
    const warnings: string[] = []
    t.capture(process, 'emitWarning', (text) => void warnings.push(String(text)))
    await using system = await System.start({ workers: 0 })
    system.watch(() => {})
    const isRight = (name: string, verdict: string) =>
      ['clone', 'refused'].includes(verdict) ||
      (verdict === 'copy' && warnings.some((it) => isNamedIn(it, name)))
    for (const [name, place] of Object.entries(await plainPlaces(system)))
      t.same(await wrongIn(place, isRight), [], name)
  },
)

t.test('a stored value is equal, or is refused', async (t) => {
  t.capture(process, 'emitWarning')
  await using cluster = await Cluster.start({ brokers: 1 })
  await using system = await System.start({ workers: 0, cluster, askTimeout: '2m' })
  for (const [name, place] of Object.entries(await storedPlaces(system, cluster)))
    t.same(await wrongIn(place, (_, verdict) => verdict === 'refused'), [], name)
})

/** The forms that JSON has for a value: that of its `toJSON`, its primitive, its items or its fields. */
function jsonFormOf(value: any, takesMaps: boolean): unknown {
  const hasForm =
    typeof value.toJSON === 'function' ||
    types.isBoxedPrimitive(value) ||
    types.isTypedArray(value) ||
    Array.isArray(value)
  if (takesMaps && types.isMap(value)) return JSON.parse(JSON.stringify(Object.fromEntries(value)))
  const isBig = (it: unknown) => typeof it === 'bigint' || types.isBigIntObject(it)
  return hasForm
    ? JSON.parse(JSON.stringify(value, (_, it) => (isBig(it) ? Number(it) : it)))
    : value
}

t.test('a JSON codec writes a value in its form of JSON, or refuses it', async (t) => {
  await using cluster = await Cluster.start({ brokers: 1, schemaRegistry: true })
  const withSchema = codec.json({ registry: cluster.schemaRegistryUrl, subject: 'any', schema: {} })
  await withSchema.prepareEncode?.()
  await withSchema.prepareDecode?.(withSchema.encode(1))
  for (const json of [codec.json(), withSchema]) {
    const verdictOf = (name: string): string => {
      const { value } = sampleOf(name)
      let written: Uint8Array | null
      try {
        written = json.encode([value])
      } catch (error: any) {
        const isNamed = isNamedIn(error.message, name) || /an error|bigint/i.test(error.message)
        return isNamed ? 'right' : error.message
      }
      // Its `toJSON` gives other times at each call.
      if (name === 'Performance')
        return 'timeOrigin' in Object(json.decode(written))[0] ? 'right' : 'changed'
      const form = jsonFormOf(value, json === withSchema)
      return isDeepStrictEqual(json.decode(written), [form]) ? 'right' : 'changed'
    }
    t.same(
      NAMES.map((name) => `${name}: ${verdictOf(name)}`).filter((it) => !it.endsWith(': right')),
      [],
    )
  }
})
