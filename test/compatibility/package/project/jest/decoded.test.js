// Jest has built-in classes of its own, and decoded values must be of those.
const { codec, topic } = require('actorlog')
const { useCluster } = require('actorlog/test')

const cluster = useCluster({ brokers: 1, schemaRegistry: true })

const SCHEMAS = {
  avro: {
    type: 'record',
    name: 'Cart',
    fields: [
      { name: 'items', type: { type: 'array', items: 'int' } },
      { name: 'prices', type: { type: 'map', values: 'int' } },
    ],
  },
  protobuf:
    'syntax = "proto3"; message Cart { repeated int32 items = 1; map<string, int32> prices = 2; }',
}

test.each(Object.keys(SCHEMAS))(
  'the lists and maps of %s are arrays and objects of the test',
  async (name) => {
    const options = { schema: SCHEMAS[name], registry: cluster.schemaRegistryUrl }
    const carts = topic(name, { value: codec[name](options) })
    await cluster.admin.createTopics({ name, partitions: 1 })
    const { offset } = await cluster.producer().send(carts, { value: { items: [7], prices: {} } })
    const classes = []
    for await (const { value } of cluster.consumer({ topics: carts, from: offset })) {
      classes.push(...[value, value.items, value.prices].map((it) => it.constructor))
      break
    }
    expect(classes.map((it) => it === Object || it === Array)).toEqual([true, true, true])
  },
  60_000,
)
