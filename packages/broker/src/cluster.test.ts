// The owner of brokers that do not do as they are told.
import { eventually } from '@actorlog/assert/eventually'
import type { ActorSystem } from '@actorlog/runtime'
import t from 'tap'
import { Cluster } from './cluster.ts'
import { processTime } from './host.ts'

/** Nodes that say what they should; `leave` decides how they answer when they are to stop. */
function nodes(leave: (type: string) => Promise<object>, status?: () => Promise<object>) {
  /** Of each node, the root actor of its current life. */
  const up = new Map([['broker-1', 0]])
  let lives = 0
  /** For how long each answer is waited for; undefined: as for any. */
  const patience = new Map<string, number | undefined>()
  const answers: Readonly<Record<string, object>> = {
    gate: { gate: 2 },
    ready: { host: 'localhost', port: 9092, report: '[]' },
  }
  const system = {
    spawn: async (_: unknown, __: unknown, { on }: { on: string }) => {
      up.set(on, ++lives)
      return lives
    },
    ask: async (ref: number, { type }: { type: string }, options?: { timeoutMs?: number }) => {
      patience.set(type, options?.timeoutMs)
      await new Promise(setImmediate)
      if (![...up.values()].includes(ref)) throw new Error('The actor is gone.')
      if (type === 'shutdown' || type === 'resign') return leave(type)
      if (type === 'status' && status !== undefined) return status()
      return answers[type] ?? (await new Promise(() => {}))
    },
    tell: () => {},
    watch: () => () => {},
    startNode: async (node: string) => {
      if (up.has(node)) throw new Error(`${node} is up`)
      up.set(node, 0)
    },
    killNode: async (node: string) => {
      if (up.delete(node)) return
      throw Object.assign(new Error(`${node} is down`), { code: 'ACTOR_NO_SUCH_NODE' })
    },
    close: async () => {},
  }
  return { up, patience, host: { ...processTime, system: system as unknown as ActorSystem } }
}

/** Time that does not keep anybody waiting. */
function atOnce(_: number, due: () => void): () => void {
  const soon = setImmediate(due)
  return () => clearImmediate(soon)
}

t.test('a broker that does not stop in time is ended, and may start again', async (t) => {
  const { up, host } = nodes(async () => {
    throw new Error('No answer came in time.')
  })
  const options = { brokers: 1, host: 'localhost', ports: [0], folder: undefined, properties: {} }
  const cluster = await Cluster.start(host, 'ours', options)
  await t.rejects(cluster.stop(1), { message: /in time/ })
  t.equal(up.size, 0)
  await cluster.restart(1)
  t.match(cluster.brokers, [{ state: 'running' }])
})

t.test('a broker that still answers takes its time to close its logs', async (t) => {
  let looks = 0
  const close = async () => {
    await eventually(() => looks >= 50, { intervalMs: 0 })
    return { endOffset: 1 }
  }
  const { host } = nodes(close, async () => {
    looks++
    return { status: '{}' }
  })
  const options = { brokers: 1, host: 'localhost', ports: [0], folder: undefined, properties: {} }
  const cluster = await Cluster.start({ ...host, timer: atOnce }, 'ours', options)
  await cluster.stop(1)
  t.ok(looks >= 50)
})

t.test('who wants a broker to stop that is on its way waits for the same end', async (t) => {
  const steps: string[] = []
  const { up, host } = nodes(async (type) => {
    steps.push(type)
    await new Promise(setImmediate)
    return { endOffset: 1 }
  })
  const options = { brokers: 1, host: 'localhost', ports: [0], folder: undefined, properties: {} }
  const cluster = await Cluster.start(host, 'ours', options)
  const stopped = [cluster.stop(1), cluster.stop(1)]
  await cluster.restart(1)
  await Promise.all(stopped)
  t.same(steps, ['shutdown', 'resign'])
  t.match([cluster.brokers, up.size], [[{ state: 'running' }], 1])
})

t.test('who wants a broker to start that is on its way waits for the same start', async (t) => {
  const { up, host } = nodes(async () => ({ endOffset: 1 }))
  const options = { brokers: 1, host: 'localhost', ports: [0], folder: undefined, properties: {} }
  const cluster = await Cluster.start(host, 'ours', options)
  await cluster.kill(1)
  const started = cluster.restart(1)
  await Promise.all([cluster.restart(1), started])
  const again = cluster.restart(1)
  await Promise.all([cluster.restart(1), again])
  t.match([cluster.brokers, up.size], [[{ state: 'running' }], 1])
})

t.test('of several commands in quick succession, the last one counts', async (t) => {
  const { up, host } = nodes(async () => ({ endOffset: 1 }))
  const options = { brokers: 1, host: 'localhost', ports: [0], folder: undefined, properties: {} }
  const cluster = await Cluster.start(host, 'ours', options)
  const last = { kill: ['killed', 0], restart: ['running', 1] }
  const verbs = ['restart', 'kill', 'restart', 'restart', 'kill', 'kill', 'restart'] as const
  // Each pause lets the commands meet at another step.
  for (let pause = 0; pause < 8; pause++) {
    for (let count = 2; count <= verbs.length; count++) {
      const given = verbs.slice(0, count)
      const calls: Promise<void>[] = []
      for (const verb of given) {
        for (let turn = 0; turn < pause; turn++) await new Promise(setImmediate)
        calls.push(cluster[verb](1))
        calls.at(-1)?.catch(() => {})
      }
      await Promise.allSettled(calls)
      const [{ state } = {}] = cluster.brokers
      const wanted = last[given.at(-1) ?? 'kill']
      t.same([state, up.size], wanted, `${given}, ${pause} turns apart`)
    }
  }
  await cluster.close()
})

t.test('a broker that is killed just after it is ready stays down', async (t) => {
  const { up, host } = nodes(async () => ({ endOffset: 1 }))
  const options = { brokers: 1, host: 'localhost', ports: [0], folder: undefined, properties: {} }
  const cluster = await Cluster.start(host, 'ours', options)
  const ask = host.system.ask as (ref: unknown, message: { type: string }) => Promise<object>
  const killed: Promise<void>[] = []
  Object.assign(host.system, {
    ask: async (...given: Parameters<typeof ask>) => {
      const answer = await ask(...given)
      if (given[1].type === 'ready') killed.push(cluster.kill(1))
      return answer
    },
  })
  await t.rejects(cluster.restart(1), { message: /it was killed/ })
  await Promise.all(killed)
  t.match([cluster.brokers, up.size], [[{ state: 'killed' }], 0])
})

t.test('a broker that is silent while it leaves is ended', async (t) => {
  const { up, host } = nodes(
    () => new Promise(() => {}),
    async () => {
      throw new Error('No answer came in time.')
    },
  )
  const options = { brokers: 1, host: 'localhost', ports: [0], folder: undefined, properties: {} }
  const cluster = await Cluster.start({ ...host, timer: atOnce }, 'ours', options)
  await t.rejects(cluster.stop(1), { message: /in time/ })
  t.equal(up.size, 0)
})

t.test('no controller resigns while a broker waits for its leave', async (t) => {
  const steps: string[] = []
  const { host } = nodes(async (type) => {
    steps.push(type)
    // The second one has more to close.
    if (steps.length === 2) await new Promise(setImmediate)
    steps.push(`${type} done`)
    return { endOffset: 1 }
  })
  const ports = [0, 0, 0]
  const options = { brokers: 3, host: 'localhost', ports, folder: undefined, properties: {} }
  const cluster = await Cluster.start(host, 'ours', options)
  await cluster.close()
  t.equal(steps.lastIndexOf('shutdown done'), steps.indexOf('resign') - 1)
  t.equal(steps.filter((step) => step === 'resign done').length, 3)
})

t.test('a broker may take hours to recover its logs', async (t) => {
  const { host, patience } = nodes(async () => ({ endOffset: 1 }))
  const options = { brokers: 1, host: 'localhost', ports: [0], folder: undefined, properties: {} }
  const cluster = await Cluster.start(host, 'ours', options)
  for (const word of ['gate', 'ready']) t.ok((patience.get(word) ?? 0) > 10 * 3_600_000, word)
  await cluster.close()
})

t.test('only who runs can be paused; who is paused can be restarted, and stopped', async (t) => {
  const { host, up } = nodes(async (type) => {
    t.notOk(isPaused, `${type} is heard`)
    return { endOffset: 1 }
  })
  let isPaused = false
  const pause = async (node: string) => {
    if (!up.has(node)) throw new Error(`${node} is down`)
    isPaused = true
  }
  const resume = () => {
    isPaused = false
  }
  const options = { brokers: 1, host: 'localhost', ports: [0], folder: undefined, properties: {} }
  const cluster = await Cluster.start({ ...host, pause, resume }, 'ours', options)
  await cluster.kill(1)
  await t.rejects(cluster.pause(1), { message: 'broker 1 is killed' })
  await cluster.heal()
  await cluster.restart(1)
  await cluster.pause(1)
  await t.rejects(cluster.pause(1), { message: 'broker 1 is paused' })
  await cluster.restart(1)
  t.match(cluster.brokers, [{ state: 'running' }])
  await cluster.pause(1)
  await cluster.close()
  t.notOk(isPaused)
})

t.test('a paused broker that woke up by itself runs', async (t) => {
  const { host } = nodes(async () => ({ endOffset: 1 }))
  let wake = () => {}
  const pause = async (_: string, woke: () => void) => {
    wake = woke
  }
  const options = { brokers: 1, host: 'localhost', ports: [0], folder: undefined, properties: {} }
  const cluster = await Cluster.start({ ...host, pause }, 'ours', options)
  await cluster.pause(1)
  const told: unknown[] = []
  cluster.onEvent(({ fault }) => told.push(fault))
  wake()
  t.match([cluster.brokers, told], [[{ state: 'running' }], ['resume']])
  await cluster.close()
})

t.test(
  'a broker that died is started again until it comes up, unless somebody kills it',
  async (t) => {
    const { host, up } = nodes(async () => ({ endOffset: 1 }))
    const listeners = new Set<(event: object) => void>()
    const watch = (listener: (event: object) => void) => {
      listeners.add(listener)
      return () => listeners.delete(listener)
    }
    const die = () => {
      up.clear()
      for (const tell of [...listeners]) tell({ type: 'nodeStopped', node: 'broker-1', error: 'x' })
    }
    let failures = 3
    const startNode = async (node: string) => {
      if (failures-- > 0) throw new Error('there is no memory for a thread')
      await host.system.startNode(node)
    }
    const options = { brokers: 1, host: 'localhost', ports: [0], folder: undefined, properties: {} }
    const system = { ...host.system, watch, startNode } as typeof host.system
    const cluster = await Cluster.start({ ...host, system, timer: atOnce }, 'ours', options)
    const told: unknown[] = []
    const isBack = new Promise<void>((resolve) => {
      cluster.onEvent(({ state, reason }) => {
        told.push(reason)
        if (state === 'running') resolve()
      })
    })
    die()
    await isBack
    t.same(told, ['x', ...new Array(3).fill('there is no memory for a thread'), undefined])
    die()
    await cluster.kill(1)
    for (let turn = 0; turn < 5; turn++) await new Promise(setImmediate)
    t.match(cluster.brokers, [{ state: 'killed' }])
    t.equal(up.size, 0)
    await cluster.close()
  },
)

t.test('stop cancels a planned restart', async (t) => {
  const { host, up } = nodes(async () => ({ endOffset: 1 }))
  const listeners = new Set<(event: object) => void>()
  const watch = (listener: (event: object) => void) => {
    listeners.add(listener)
    return () => listeners.delete(listener)
  }
  const options = { brokers: 1, host: 'localhost', ports: [0], folder: undefined, properties: {} }
  const system = { ...host.system, watch } as typeof host.system
  const cluster = await Cluster.start({ ...host, system, timer: atOnce }, 'ours', options)
  up.clear()
  for (const tell of [...listeners]) tell({ type: 'nodeStopped', node: 'broker-1', error: 'x' })
  await cluster.stop(1)
  for (let turn = 0; turn < 10; turn++) await new Promise(setImmediate)
  t.equal(up.size, 0)
  await cluster.close()
})

t.test('a broker that is just dying can be restarted', async (t) => {
  const { host, up } = nodes(async () => ({ endOffset: 1 }))
  const options = { brokers: 1, host: 'localhost', ports: [0], folder: undefined, properties: {} }
  const cluster = await Cluster.start(host, 'ours', options)
  up.clear()
  await cluster.restart(1)
  t.match(cluster.brokers, [{ state: 'running' }])
  await cluster.close()
})

t.test('a shutdown fails by an unanswered request, not by a start that it cancels', async (t) => {
  const options = { brokers: 1, host: 'localhost', ports: [0], folder: undefined, properties: {} }
  const { host } = nodes(() => Promise.reject(new Error('The actor is gone.')))
  const failing = await Cluster.start(host, 'ours', options)
  await failing.close()
  t.same(failing.shutdownFailures, [{ broker: 1, reason: 'The actor is gone.' }])

  const starting = await Cluster.start(nodes(async () => ({ endOffset: 1 })).host, 'ours', options)
  await starting.kill(1)
  const closed = starting.close()
  starting.report({ event: 'broker', broker: 1, state: 'failed', reason: 'it was killed' })
  await closed
  t.same(starting.shutdownFailures, [])
})
