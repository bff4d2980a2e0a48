// What `--database` reads of MongoDB's collections, and that it only reads. The argument is the server's port.
import { deepStrictEqual, equal, match, rejects } from 'node:assert'
import { databaseAddress } from '@actorlog/chaos-run'
import { Surveyor } from '@actorlog/chaos-run/stores'
import { Database } from '@actorlog/chaos-run-live/testing'
import { Binary, Decimal128, Long, MongoClient, ObjectId, UUID } from 'mongodb'
import { check } from './check.mjs'

const server = `127.0.0.1:${process.argv[2]}`
const client = new MongoClient(`mongodb://${server}`)
const over = new AbortController()
const open = (name, login = '') =>
  new Database('DB', databaseAddress(`mongodb://${login}${server}/${name}`), over.signal)
const select = (database, sql) => database.read((query) => query(sql))

await check('each type of BSON is read as the text that an input would have', async () => {
  const [id, uuid, big] = [
    'ab'.repeat(12),
    '01234567-89ab-4def-8123-456789abcdef',
    '9007199254740993',
  ]
  const fields = [
    ['_id', new ObjectId(id), id],
    ['uuid', new UUID(uuid), uuid],
    ['long', Long.fromString(big), big],
    ['ms', 1_700_000_000_000, '1700000000000'],
    ['price', Decimal128.fromString('12.50'), '12.5'],
    ['at', new Date(0), '1970-01-01T00:00:00.000Z'],
    ['bytes', new Binary(Buffer.from('order-1')), 'order-1'],
    ['a"b', '007', '007'],
    ['A"B', true, '1'],
    ['wide', Decimal128.fromString('12345678901234567891'), '12345678901234567891'],
    ['doc', { lines: [{ _id: new ObjectId(id), n: 1 }] }, `{"lines":[{"_id":"${id}","n":1}]}`],
  ]
  await client.db('types').collection('all').insertOne(Object.fromEntries(fields))
  deepStrictEqual(await select(open('types'), 'select * from "all"'), [fields.map((it) => it[2])])
  deepStrictEqual(await select(open(''), 'select _id from "types.all"'), [[id]])
})

await check(
  'a query compares booleans and numeric ids as such, and no text becomes a number',
  async () => {
    const documents = [
      { _id: 9, paid: true, code: 1 },
      { _id: 10, paid: true, code: '007' },
      { _id: 11, paid: false },
    ]
    await client.db('queries').collection('orders').insertMany(documents)
    deepStrictEqual(await select(open('queries'), 'select _id from orders where code = 1.0'), [
      ['9'],
    ])
    deepStrictEqual(
      await select(open('queries'), 'select max(_id), code from orders where paid = true'),
      [['10', '007']],
    )
  },
)

await check('a new field makes no old document new, and no new document old', async () => {
  const orders = client.db('fields').collection('orders')
  await orders.insertOne({ _id: 'old' })
  const surveyor = new Surveyor(open('fields'))
  const look = async () => (await surveyor.survey()).tables[0]
  await surveyor.markStart()
  await orders.insertOne({ _id: 'new', amount: 3 })
  const planned = await look()
  deepStrictEqual(planned.rows, [['new', '3']])
  surveyor.keepsColumns = true
  await orders.updateOne({ _id: 'new' }, { $set: { error: 'timeout' } })
  equal((await look()).table, planned.table)
  deepStrictEqual((await look()).lateColumns, ['error'])
  await orders.updateOne({ _id: 'new' }, { $unset: { error: 1 } })
  deepStrictEqual((await look()).lateColumns, undefined)
})

await check('a collection that is too large is named, and the others are read', async () => {
  const db = client.db('large')
  await db.collection('large').insertMany(Array.from({ length: 50_001 }, (_, _id) => ({ _id })))
  await db.collection('small').insertOne({})
  const { tables } = await new Surveyor(open('large')).markStart()
  match(tables.find(({ table }) => table.name === 'large').skipped, /more than 50000 documents/)
  equal(tables.find(({ table }) => table.name === 'small').sums.rows, 1)
})

await check(
  'of a large collection the newest documents are read, while the others stay the same',
  async () => {
    const orders = client.db('newest').collection('orders')
    const old = (at) => ({ _id: ObjectId.createFromTime(at), amount: 1 })
    await orders.insertMany(Array.from({ length: 50_001 }, (_, at) => old(at)))
    const surveyor = new Surveyor(open('newest'))
    match((await surveyor.markStart()).skipped[0], /only its newest documents/)
    const { insertedId } = await orders.insertOne({ amount: 3 })
    deepStrictEqual((await surveyor.survey()).tables[0].rows, [[String(insertedId), '3']])
    await orders.updateOne(old(7), { $inc: { amount: 1 } })
    match((await surveyor.survey()).tables[0].skipped, /not only the newest have changed/)
  },
)

await check('it logs in, and the server gets only commands that read', async () => {
  const db = client.db('login')
  await db.command({ createUser: 'app', pwd: 'p@ss', roles: ['read'] })
  await db.collection('orders').insertOne({ _id: 1 })
  await rejects(select(open('login', 'app:wrong@'), 'select 1'), /Authentication failed/)
  await db.command({ profile: 2 })
  const database = open('login', 'app:p%40ss@')
  await select(database, 'delete from orders')
  deepStrictEqual(await select(database, 'select _id from orders'), [['1']])
  const seen = await db.collection('system.profile').find({ user: 'app@login' }).toArray()
  const commands = new Set(
    seen
      .map(({ command }) => Object.keys(command)[0])
      .filter((it) => !/^(sasl|ping|listCollections)/.test(it)),
  )
  deepStrictEqual([...commands].sort(), ['count', 'find', 'listIndexes'])
})
over.abort()
await client.close()
