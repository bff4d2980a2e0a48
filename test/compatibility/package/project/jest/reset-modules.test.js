// The code that actorlog loads on first use belongs to the copy that the test has imported, also after a reset.
const { ActorlogError, Cluster } = require('actorlog')
const { ActorError, RefusalError, System, actor, broadcast, entity } = require('actorlog/actors')
const { withSystem } = require('actorlog/test')

beforeEach(() => jest.resetModules())

async function withActor(definition, options, use) {
  const system = await System.start({ workers: 0, ...options })
  try {
    await use(await system.spawn(definition, 'a'), system)
  } finally {
    await system.close()
  }
}

test('a child gets a ref, and a taken name is an ActorError', async () => {
  const child = actor('child', {
    state: (input) => input,
    on: { askParent: ({ parent }) => typeof parent.ask.spawn },
  })
  const parent = actor('parent', {
    on: {
      spawn() {
        return this.spawn(child, 'c', { input: { parent: this.self } }).ask.askParent()
      },
      isTaken() {
        try {
          this.spawn(child, 'c')
        } catch (error) {
          return error instanceof ActorError
        }
      },
    },
  })
  await withActor(parent, {}, async (ref) => {
    expect([await ref.ask.spawn(), await ref.ask.isTaken()]).toEqual(['function', true])
  })
})

test('a broadcast carries a ref', async () => {
  const news = broadcast('news', ['hear'])
  const heard = Promise.withResolvers()
  const listener = actor('listener', {
    start() {
      this.subscribe(news)
    },
    on: { hear: (_, ref) => heard.resolve(typeof ref.ask?.hear) },
  })
  await withActor(listener, {}, async (ref, system) => {
    await system.publish(news).hear(ref)
    expect(await heard.promise).toBe('function')
  })
})

test("a refusal takes a durable actor's event back", async () => {
  const ledger = actor('ledger', {
    journal: 'ledger',
    state: () => ({ balance: 0 }),
    apply(state, amount) {
      state.balance += amount
    },
    on: {
      add(state, amount) {
        this.persist(amount)
        if (state.balance < 0) throw new RefusalError('no funds')
        return state.balance
      },
    },
  })
  const cluster = await Cluster.start({ brokers: 1, port: 'auto' })
  try {
    await withActor(ledger, { cluster }, async (ref) => {
      await ref.ask.add(3)
      await expect(ref.ask.add(-10)).rejects.toThrow('no funds')
      expect(await ref.ask.add(0)).toBe(3)
    })
  } finally {
    await cluster.close()
  }
}, 60_000)

test('a taken port is an ActorlogError', async () => {
  const cluster = await Cluster.start({ brokers: 1, port: 'auto' })
  try {
    const port = Number(cluster.bootstrapServers.split(':')[1])
    await expect(Cluster.start({ brokers: 1, port })).rejects.toBeInstanceOf(ActorlogError)
  } finally {
    await cluster.close()
  }
}, 60_000)

test("in virtual time, an entity's refusal is a RefusalError", async () => {
  const door = entity('door', {
    on: {
      open() {
        throw new RefusalError('locked')
      },
    },
  })
  await withSystem({ run: [door] }, async ({ system }) => {
    await expect(system.entity(door, 'a').ask.open()).rejects.toBeInstanceOf(RefusalError)
  })()
}, 60_000)
