// The work that an end must not overtake: the last tells of a watched actor, and a backlog at the close.
import { type ActorDefinition, actor, type Ref } from '@actorlog/runtime/actors'
import { entriesOf, note } from '../account.ts'
import { wait } from '../performer.ts'
import type { Backlog, LastTells } from './plan.ts'
import { type Scene, sendFrom, until } from './scene.ts'

/** Together they take more than twice the 5 s that `close` waits for each. */
export const BACKLOG = { count: 16, ms: 1500 } as const

export const leaver: ActorDefinition = actor('leaver', {
  module: import.meta.url,
  state: (): { send?: () => void } => ({}),
  on: {
    leave(state, to: Ref, { count, end, isInHook }: LastTells) {
      const send = (): void => {
        for (let left = count; left > 0; left--) void to.tell.count()
      }
      if (isInHook) state.send = send
      else send()
      if (end === 'stop') return this.stop()
      throw new Error('as planned')
    },
  },
  stop: ({ send }) => send && wait(1).then(send),
})

interface Tally {
  readonly account: SharedArrayBuffer
  count: number
}

const hear = ({ account, count }: Tally): void => void note(account, { type: 'counted', count })

export const counter: ActorDefinition<unknown, SharedArrayBuffer> = actor('counter', {
  module: import.meta.url,
  state: (account: SharedArrayBuffer): Tally => ({ account, count: 0 }),
  on: {
    count: (tally) => void tally.count++,
    run(_, ref: Ref, plan: LastTells) {
      this.watch(ref, { restarts: plan.end === 'restart' })
      void ref.tell.leave(this.self, plan)
    },
  },
  terminated: hear,
  restarted: hear,
})

export const slow: ActorDefinition<unknown, SharedArrayBuffer> = actor('slow', {
  module: import.meta.url,
  state: (account: SharedArrayBuffer) => ({ account }),
  on: {
    async work({ account }) {
      await wait(BACKLOG.ms)
      note(account, { type: 'worked' })
    },
  },
})

export async function sendLastTells({ system, account }: Scene, plan: LastTells): Promise<void> {
  const supervise = plan.end === 'restart' ? 'restart' : 'stop'
  const ref = await system.spawn(leaver, 'leaver', { worker: plan.from, supervise })
  const { tell }: Ref = await system.spawn(counter, 'counter', {
    worker: plan.to,
    input: account,
    mailbox: { capacity: 2 },
  })
  await tell.run(ref, plan)
  await until(() => entriesOf(account).some(({ type }) => type === 'counted'))
}

export async function leaveBacklog(scene: Scene, backlog: Backlog): Promise<void> {
  const { system, account: input } = scene
  const { worker, client, capacity } = backlog
  const options = { input, mailbox: { capacity } }
  const ref = backlog.isPool
    ? await system.pool(slow, 'slow', { ...options, size: 2 })
    : await system.spawn(slow, 'slow', { ...options, worker })
  await sendFrom({ ...scene, ref }, client, 'tellAll', { message: 'work', count: BACKLOG.count })
}
