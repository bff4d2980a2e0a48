// A broker with ZooKeeper keeps its image only on evidence of a second broker.
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import { FILES_LABEL, PROJECT_LABEL, SERVICE_LABEL } from './compose-labels.ts'
import { folderOf, proxied } from './fixtures/proxied.ts'

const Image = 'confluentinc/cp-kafka:7.1.1'
const Env = ['KAFKA_ZOOKEEPER_CONNECT=zookeeper:2181']
const SERVICE = { [PROJECT_LABEL]: 'shop', [SERVICE_LABEL]: 'a' }

t.test('another service of the Compose files is evidence', async (t) => {
  const { create, warnings } = await proxied(t)
  const [base, override] = [join(folderOf(t), 'a.yaml'), join(folderOf(t), 'b.yaml')]
  const broker = `{ image: '${Image}', environment: { KAFKA_ZOOKEEPER_CONNECT: $ZK } }`
  writeFileSync(base, `services:\n  a: &a ${broker}\n  b: { <<: *a }`)
  const Labels = { ...SERVICE, [FILES_LABEL]: `${base},${override}` }
  t.equal((await create({ Image, Env, Labels })).Image, 'own:1', 'a file is missing')
  for (const [fields, wanted] of [
    ['', Image],
    [`environment: [${Env}]`, Image],
    ['environment: [KAFKA_ZOOKEEPER_CONNECT=other:2181]', 'own:1'],
    ['environment: { KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: 1 }', 'own:1'],
    ['command: kafka-topics --create', 'own:1'],
    ['profiles: [large]', 'own:1'],
    ['image: acme/app', 'own:1'],
    ['[', 'own:1'],
  ] as const) {
    writeFileSync(override, `services:\n  b: { ${fields} }`)
    t.equal((await create({ Image, Env, Labels })).Image, wanted, fields)
  }
  t.same(warnings, [
    `a (${Image}) runs as it is, because it is one node of several: b has the same ZooKeeper`,
    `pulling ${Image}, which is needed as it is`,
  ])
})

t.test('the brokers of one ZooKeeper are all kept or all replaced', async (t) => {
  const file = join(folderOf(t), 'compose.yaml')
  const broker = `{ image: '${Image}', environment: [${Env}] }`
  writeFileSync(file, `services:\n  a: ${broker}\n  b: { extends: a }`)
  for (const [order, wanted] of [
    [['a', 'b'], 'own:1'],
    [['b', 'a'], Image],
  ] as const) {
    const { create } = await proxied(t)
    for (const name of order) {
      const Labels = { ...SERVICE, [SERVICE_LABEL]: name, [FILES_LABEL]: file }
      t.equal((await create({ Image, Env, Labels })).Image, wanted, `${name} of ${order}`)
    }
  }
})

t.test('other Compose files of the same project decide anew', async (t) => {
  const [single, several] = [join(folderOf(t), 'single.yaml'), join(folderOf(t), 'several.yaml')]
  const broker = `{ image: '${Image}', environment: [${Env}] }`
  writeFileSync(single, `services:\n  kafka: ${broker}`)
  writeFileSync(several, `services:\n  a: ${broker}\n  b: ${broker}`)
  const { create } = await proxied(t)
  const imageOf = async (name: string, file: string) => {
    const Labels = { ...SERVICE, [SERVICE_LABEL]: name, [FILES_LABEL]: file }
    return (await create({ Image, Env, Labels })).Image
  }
  t.same([await imageOf('kafka', single), await imageOf('a', several)], ['own:1', Image])
})

t.test("a running broker with Kafka's image in the same network is evidence too", async (t) => {
  for (const [fields, network, wanted] of [
    [{}, 'shop', Image],
    [{}, 'other', 'own:1'],
    [{ Image: 'own:1' }, 'shop', 'own:1'],
    [{ Labels: SERVICE }, 'shop', 'own:1'],
    [{ Cmd: ['sleep', '1d'] }, 'shop', 'own:1'],
    [{ Env: ['KAFKA_ZOOKEEPER_CONNECT=other:2181'] }, 'shop', 'own:1'],
  ] as const) {
    const Config = { Image, Env, Cmd: ['run'], ...fields }
    const NetworkSettings = { Networks: { [network]: {} } }
    const { create } = await proxied(t, [], {
      '/containers/json': [{ Id: 'b', ...Config }],
      '/containers/b/json': { Name: '/b', Image: 'kafka', Config, NetworkSettings },
      '/images/kafka/json': { Config: { Cmd: ['run'] } },
    })
    const body = { Image, Env, Labels: SERVICE, HostConfig: { NetworkMode: 'shop' } }
    t.equal((await create(body)).Image, wanted)
  }
})
