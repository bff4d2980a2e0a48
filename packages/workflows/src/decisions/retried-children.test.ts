// A retry gets a child's work done, or the run stays and says why. Without a cluster.
import { RefusalError, traceHandler } from '@actorlog/runtime/actors'
import t from 'tap'
import { workflow } from '../definition.ts'
import { type Run, type StoredRun, storedRun } from '../fixtures/stored-run.ts'
import type { RunMessages } from '../store/kind.ts'
import { thrownOutcome } from '../store/records.ts'
import type { Changes } from './changes.ts'

const parcel = workflow('parcel', { run() {} })
const down = thrownOutcome(new Error('down'))
const shipping: Run = function () {
  return this.step('ship', () => {})
}
const both: Run = function () {
  return Promise.all(['a', 'b'].map((name) => this.child(name, parcel, undefined)))
}

/** A started run and its children, by their ids. `pass` delivers their messages until none is left. */
async function family(body: Run, childBody = shipping) {
  const parent = storedRun(body, { keepMs: undefined })
  const children = new Map<string, StoredRun>()
  const runOf = (id: string): StoredRun =>
    children.getOrInsertComputed(id, () => storedRun(childBody, { keepMs: undefined }))
  const pass = async (turn: () => Promise<Changes>): Promise<void> => {
    // As a partition does, so that a rejection which nothing handles does not end the test.
    const origin = { name: 'flow', id: 'a', handler: 'test', input: '' }
    await traceHandler({ report() {} }, origin, async () => {
      const tells = [...(await turn()).tells]
      for (const { id, message, args } of tells) {
        const run = message === 'childEnded' ? parent : runOf(id)
        tells.push(...(await run.send(message, ...(args as RunMessages[typeof message]))).tells)
      }
    })
  }
  await pass(() => parent.start())
  const [a = parent, b = parent] = children.values()
  return { parent, a, b, children, pass, retry: () => pass(() => parent.send('retry')) }
}

t.test('a retry takes up a child that had ended before it could be cancelled', async (t) => {
  for (const outcome of [down, { value: 'b' }]) {
    const { parent, a, b, pass, retry } = await family(both)
    await b.finish(1, outcome)
    await pass(() => a.finish(1, down))
    await retry()
    await pass(() => a.finish(1, { value: 'a' }))
    if (outcome === down) await pass(() => b.finish(1, { value: 'b' }))
    t.same([parent.state.status, b.state.status], ['completed', 'completed'])
  }
})

t.test('after Promise.allSettled, a failure cancels no child', async (t) => {
  const { parent, a, b, pass, retry } = await family(async function () {
    const children = ['a', 'b'].map((name) => this.child(name, parcel, undefined))
    await Promise.allSettled(children)
    return Promise.all(children)
  })
  await pass(() => a.finish(1, down))
  await pass(() => b.finish(1))
  await retry()
  await pass(() => a.finish(1))
  t.equal(parent.state.status, 'completed')
})

t.test("a retry takes a child's refusal as it is", async (t) => {
  const { parent, a, b, pass, retry } = await family(both)
  await b.finish(1, thrownOutcome(new RefusalError('too heavy')))
  await pass(() => a.finish(1, down))
  await retry()
  t.match(parent.state, { status: 'failed', error: /too heavy/, awaitsRetry: false })
})

t.test('a run stays if its failure has cancelled a child, and the others finish', async (t) => {
  const endings: Record<string, (error: unknown) => unknown> = {
    thrown: (error) => Promise.reject(error),
    refused: () => Promise.reject(new RefusalError('undone')),
    returned: () => 'undone',
  }
  for (const [name, ending] of Object.entries(endings)) {
    const { parent, a, pass, retry } = await family(both, function () {
      return this.step('ship', () => {}).catch((error) =>
        error.message === 'down' ? Promise.reject(error) : ending(error),
      )
    })
    await pass(() => a.finish(1, down))
    for (const status of ['running', 'completed']) {
      await retry()
      t.match(parent.state, { status: 'failed', error: /gave up the child 'b'/ }, name)
      t.same([a.state.status, (await parent.send('expire')).isDeleted], [status, false], name)
      await pass(() => a.finish(1))
    }
  }
})

t.test('a cancellation reaches the children that a retry has taken up', async (t) => {
  const { parent, a, b, pass, retry } = await family(both)
  await b.finish(1, down)
  await pass(() => a.finish(1, down))
  await retry()
  await pass(() => parent.send('cancel', null))
  for (const run of [parent, a, b]) t.equal(run.state.status, 'cancelled')
})

t.test('a mended run does not complete without its unawaited children', async (t) => {
  let isMended = false
  const { parent, pass, retry } = await family(async function () {
    for (const name of 'abc') void this.child(name, parcel, undefined)
    await this.receive('go')
    if (!isMended) throw new TypeError('a bug')
  })
  await pass(() => parent.signal('go'))
  isMended = true
  for (const round of ['first', 'second']) {
    await retry()
    t.match(parent.state, { status: 'failed', error: /gave up/, awaitsRetry: true }, round)
  }
})

t.test('nor does a run complete without a child that was deleted', async (t) => {
  const { parent, a, children, pass, retry } = await family(function () {
    void this.child('a', parcel, undefined)
  })
  await pass(() => a.finish(1, down))
  children.clear()
  await retry()
  t.match(parent.state, { status: 'failed', error: /has been deleted/, awaitsRetry: true })
})

t.test('a parent stays with a child that has refused after a failed handler', async (t) => {
  let isMended = false
  const wrapping: Run = function () {
    return this.child('a', parcel, undefined).catch((cause) => {
      throw new Error('no bill', { cause })
    })
  }
  for (const body of [both, wrapping]) {
    isMended = false
    const { parent, a, pass, retry } = await family(body, async function () {
      let total = 0
      this.on('add', () => {
        if (!isMended) throw new TypeError('a bug')
        total++
      })
      await this.receive('close')
      if (total === 0) throw new RefusalError('empty')
    })
    await a.signal('add')
    await pass(() => a.signal('close'))
    t.same([parent.state.status, (await parent.send('expire')).isDeleted], ['failed', false])
    isMended = true
    await retry()
    t.equal(a.state.status, 'completed')
  }
})
