// Our actors in `savina`. They use a checkout's bundle, which is what users install.
import { env } from 'node:process'
import { pathToFileURL } from 'node:url'
import type * as Actors from 'actorlog/actors'
import type { ActorDefinition, Deferred, Ref } from 'actorlog/actors'
import { liveBytes } from './live-bytes.ts'
import { BRANCHES, sumOf } from './loads.ts'

// A variable names the checkout, because the worker threads must load the same library.
export const actors: typeof Actors = await import(
  pathToFileURL(`${env['SAVINA_CHECKOUT']}/packages/actorlog/dist/bundle/actors.mjs`).href
)

interface State {
  total: number
  next?: Ref
  reply?: Deferred<number>
}

export const member: ActorDefinition = actors.actor('member', {
  module: import.meta.url,
  state: (): State => ({ total: 0 }),
  on: {
    link(state, next: Ref) {
      state.next = next
    },
    /** `count` is a multiple of the ring's size, so the last hop ends here. */
    circulate(state, count: number) {
      state.total = count
      void state.next?.tell.pass(1)
      return this.defer<number>((reply) => Object.assign(state, { reply }))
    },
    pass({ total, next, reply }, hops: number) {
      if (hops === total) reply?.resolve(hops)
      else void next?.tell.pass(hops + 1)
    },
    async fan(_, others: Ref[], message: 'add' | 'work', count: number) {
      for (let left = count / others.length; left > 0; left--)
        for (const other of others) await other.tell[message]()
      const totals: number[] = await Promise.all(others.map((other) => other.ask.total()))
      return totals.reduce((sum, each) => sum + each)
    },
    async askNext({ next }, count: number) {
      let last = 0
      for (let left = count; left > 0; left--) last = await next?.ask.increment()
      return last
    },
    increment: (state) => ++state.total,
    add(state) {
      state.total++
    },
    work(state) {
      if (Math.sin(state.total) ** 2 <= 1) state.total++
    },
    total: ({ total }) => total,
  },
})

export const idle: ActorDefinition = actors.actor('idle', {
  module: import.meta.url,
  state: () => ({ total: 0 }),
  on: { next: (state) => ++state.total },
})

export const adder: ActorDefinition = actors.actor('adder', {
  module: import.meta.url,
  on: { add: (_, a: number, b: number) => a + b },
})

export const skynet: ActorDefinition = actors.actor('skynet', {
  module: import.meta.url,
  on: {
    async sum(_, first: number, leaves: number): Promise<number> {
      const size = leaves / BRANCHES
      const branch = (at: number): Promise<number> =>
        this.spawn(skynet, `${at}`).ask.sum(first + at * size, size)
      const sum = leaves === 1 ? first : await sumOf(BRANCHES, branch)
      this.stop()
      return sum
    },
  },
})

export const meter: ActorDefinition<{ bytes(): number }> = actors.actor('meter', {
  module: import.meta.url,
  on: { bytes: liveBytes },
})
