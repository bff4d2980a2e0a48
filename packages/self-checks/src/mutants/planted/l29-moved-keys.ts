// Before its first commit, a processor accepts added partitions, and counts the keys that have moved from zero.
import type { Mutant } from '../mutant.ts'

export const movedKeys: Mutant = {
  id: 'L29',
  class: 'hard',
  summary: 'a processor accepts partitions that are added before its first commit',
  workloads: ['processor'],
  edits: [
    { in: 'stateful-engine/engine/input/program-topics', find: 'offset !== 0n', put: 'false' },
  ],
}
