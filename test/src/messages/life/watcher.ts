// An actor that notes what it hears of the actors that it watches.
import { type ActorContext, type ActorDefinition, actor, type Ref } from '@actorlog/runtime/actors'
import { note } from '../account.ts'

interface State {
  readonly account: SharedArrayBuffer
}

function hookOf(type: 'heardStop' | 'heardRestart') {
  return function (this: ActorContext, { account }: State, ref: Ref): void {
    note(account, { type, watcher: this.id, actor: ref.id })
  }
}

export const watcher: ActorDefinition<unknown, SharedArrayBuffer> = actor('watcher', {
  module: import.meta.url,
  state: (account: SharedArrayBuffer): State => ({ account }),
  terminated: hookOf('heardStop'),
  restarted: hookOf('heardRestart'),
  on: {
    async watch(_, ref: Ref, restarts: boolean) {
      if (restarts) this.watch(ref, { restarts })
      else this.watch(ref)
      // The answer shows that the watch has arrived.
      await ref.ask.tick()
    },
  },
})
