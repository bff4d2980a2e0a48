import { actor, broadcast, type Ref } from 'actorlog/actors'

export type Line = { who: string; text: string }

// Each room's name is a key of this broadcast.
export const lines = broadcast<{ hear(line: Line): void }>('lines', ['hear'])

// A room starts with its first message, on the thread that its name decides. It forgets its history when it is idle.
export const room = actor('room', {
  module: import.meta.url,
  idleTimeout: '10m',
  state: (): Line[] => [],
  on: {
    async say(history, line: Line) {
      if (history.push(line) > 50) history.shift()
      await this.publish(lines, this.id).hear(line)
    },
    // The tell arrives after each line that is in the history, and before each that is not.
    enter: (history, guest: Ref<{ welcome(history: Line[]): void }>) => guest.tell.welcome(history),
  },
})
