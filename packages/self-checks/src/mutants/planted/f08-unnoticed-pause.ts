// A broker that resumes removes a disconnected member at once, although the member could not come back meanwhile.
import type { Mutant } from '../mutant.ts'

export const unnoticedPause: Mutant = {
  id: 'F08',
  class: 'medium',
  summary: "the time of a broker's pause counts against a disconnected member",
  edits: [
    { in: 'groups/member-connections', find: 'this.#shard.now - dueAt > LATE_MS', put: 'false' },
  ],
}
