// A client property means what it means in its client, and a name that an application may have chosen is let through.
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import { clientSettings } from './client-settings.ts'
import { registryInProperties } from './registry-properties.ts'

const path = join(t.testdir(), 'client.properties')
const flags = { file: undefined, properties: [], tls: false, sasl: false }
const typed = (...properties: string[]) => clientSettings({ ...flags, properties }, {}, t.fail)

function inFile(...lines: string[]) {
  writeFileSync(path, lines.join('\n'))
  return { ...flags, file: path }
}

async function warningsOf(given: Parameters<typeof clientSettings>[0]): Promise<string[]> {
  const warnings: string[] = []
  await clientSettings(given, {}, (it) => warnings.push(it))
  return warnings
}

t.test('the properties of Kafka 4.4 are accepted with a warning', async (t) => {
  for (const name of [
    'bootstrap.resolve.timeout.ms',
    'buffer.memory.allocation.strategy',
    'metadata.cluster.check.enable',
    'partitioner.rack.aware',
    'sasl.oauthbearer.allow.unverified.audience',
    'sasl.oauthbearer.allow.unverified.issuer',
    'config.providers.file.class',
    'auto.register.schemas',
  ])
    t.same(await warningsOf({ ...flags, properties: [`${name}=1`] }), [
      `the client property ${name} has no effect`,
    ])
})

t.test('a name in a file is misspelled only if no application would choose it', async (t) => {
  const own = `rack tasks ack client.ip clientId batch.time patch.size batch_size linger.s max.request.time
    session.timeout.min request_timeout_ms compression.mode schema.registry.uri`
  for (const name of own.split(/\s+/))
    t.match(await warningsOf(inFile(`${name}=1`)), [/has no effect/], name)
  const misspelled = `securty.protocol security_protocol bootstrap.server sasl.pasword isolation.levle
    enable.idempotance sasl.jass.config`
  for (const name of misspelled.split(/\s+/))
    await t.rejects(warningsOf(inFile(`${name}=1`)), /unknown client property .*did you mean/, name)
  t.match(await warningsOf(inFile('bootstrap.server=a', 'bootstrap.servers=b')), [/no effect/])
})

t.test('special values mean what they mean in their client', async (t) => {
  const producers: [property: string, options: object][] = [
    ['message.timeout.ms=0', { deliveryTimeout: Number.MAX_SAFE_INTEGER }],
    ['delivery.timeout.ms=0', { deliveryTimeout: Number.MAX_SAFE_INTEGER }],
    ['max.in.flight=1000000', { inFlight: 5 }],
    ['enable.idempotence=0', { idempotent: false }],
    ['enable.idempotence=T', { idempotent: true }],
    ['compression.codec=inherit', {}],
    ['topic.request.required.acks=1', { acks: 1 }],
    ['buffer.memory=9223372036854775807', { bufferBytes: 2 ** 63 }],
  ]
  for (const [property, options] of producers)
    t.strictSame((await typed(property)).producer, options, property)
  t.match(await typed('max.in.flight=9', 'enable.idempotence=false'), { producer: { inFlight: 9 } })
  const codecs = await typed('compression.codec=lz4', 'topic.compression.codec=inherit')
  t.strictSame(codecs.producer, { compression: 'lz4' })
  const empty = await typed('client.id=', 'group.instance.id=', 'sasl.jaas.config=')
  t.strictSame([empty.client, empty.consumer], [{}, {}])
  const unchecked = await typed('ssl.endpoint.identification.algorithm=NONE')
  t.strictSame(unchecked.client, { tls: { verifyHostname: false } })
})

t.test('security.protocol turns off the properties of what it does not use', async (t) => {
  for (const unused of ['sasl.mechanism=GSSAPI', 'sasl.mechanism=PLAIN', 'ssl.ca.location=/gone'])
    t.strictSame((await typed('security.protocol=PLAINTEXT', unused)).client, {}, unused)
  await t.rejects(typed('security.protocol=SASL_SSL', 'sasl.mechanism=GSSAPI'), /Kerberos/)
})

t.test("a registry gets only the credentials that Confluent's clients send it", async (t) => {
  const url = 'schema.registry.url=http://a, http://b'
  const kafka = ['sasl.username=kafka', 'sasl.password=secret']
  const registry = (...lines: string[]) => registryInProperties(inFile(...lines), t.fail)
  const urls = ['http://a', 'http://b']
  t.strictSame(await registry(url, ...kafka), { urls, access: {} })
  t.strictSame(await registry(url, ...kafka, 'basic.auth.credentials.source=SASL_INHERIT'), {
    urls,
    access: { username: 'kafka', password: 'secret' },
  })
  t.match(await registry(url, 'basic.auth.user.info=ann:a:b'), {
    access: { username: 'ann', password: 'a:b' },
  })
  t.strictSame(
    await registry(url, 'basic.auth.user.info=ann:a', 'basic.auth.credentials.source=URL'),
    { urls, access: {} },
  )
  t.match(await registry(url, 'bearer.auth.token=abc'), { access: { token: 'abc' } })
  t.strictSame(await registry(url, 'schema.registry.ssl.ca.location=probe'), { urls, access: {} })
  const warnings: string[] = []
  const oauth = inFile(url, 'bearer.auth.credentials.source=OAUTHBEARER')
  t.match(await registryInProperties(oauth, (it) => warnings.push(it)), { urls })
  t.match(warnings, [/gets no token/])
  t.equal(await registry('schema.registry.url=mock://test'), undefined)
  t.same(await warningsOf(inFile(url, 'basic.auth.user.info=ann:a')), [])
})
