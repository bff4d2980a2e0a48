// The actors of `keys`. They use the bundle, which is what users install.
import type * as Actors from 'actorlog/actors'
import { exportUrl, OWN_LIBRARY } from './checkout-export.ts'

export const actors: typeof Actors = await import(exportUrl(OWN_LIBRARY, 'actorlog/actors'))

/** The messages of a listener. */
export interface Listener {
  hear(value: unknown): void
  join(): void
  heard(): number
  spawnAndStop(count: number, worker: number): void
}

export const news: Actors.Broadcast<Pick<Listener, 'hear'>> = actors.broadcast('news', ['hear'])

export const listener: Actors.ActorDefinition<Listener> = actors.actor('listener', {
  module: import.meta.url,
  idleTimeout: '1h',
  state: () => ({ heard: 0 }),
  on: {
    hear: (state, _value: unknown): void => void state.heard++,
    join(): void {
      this.subscribe(news)
    },
    heard: ({ heard }): number => heard,
    async spawnAndStop(_, count: number, worker: number): Promise<void> {
      const children = Array.from({ length: count }, (_, at) =>
        this.spawn(listener, `${at}`, { worker }),
      )
      await Promise.all(children.map((child) => child.ask.heard()))
      await Promise.all(children.map((child) => child[Symbol.asyncDispose]()))
    },
  },
})
