// The kinds of generated programs, in the one form that the runners take.
import { resultsOf } from './determined.ts'
import { History } from './history.ts'
import { lifePlanOf } from './life/plan.ts'
import { judgeLife } from './life/rules.ts'
import type { Placement } from './placement.ts'
import { type PlanOptions, placed, planOf } from './plan.ts'
import { roomsPlanOf } from './rooms/generator.ts'
import { judgeRooms } from './rooms/rules.ts'
import { violationsOf } from './rules.ts'
import type { Subject } from './subject.ts'
import { virtualViolationsOf } from './virtual-rules.ts'

/** The name of a kind. */
export type KindName = 'delivery' | 'life' | 'rooms'

/** One kind of programs. */
export interface Kind {
  readonly program: URL
  subjectOf(seed: number, placement: Placement, options: PlanOptions): Subject
}

export const KINDS: Readonly<Record<KindName, Kind>> = {
  delivery: {
    program: new URL('./program.ts', import.meta.url),
    subjectOf(seed, placement, options) {
      const plan = placed(planOf(seed, options), placement)
      return {
        plan,
        deaths: plan.deaths,
        judge(entries, virtual) {
          const history = new History(plan, entries)
          const more = virtual === undefined ? [] : virtualViolationsOf(history, virtual)
          return { violations: [...violationsOf(history), ...more], results: resultsOf(history) }
        },
      }
    },
  },
  life: {
    program: new URL('./life/program.ts', import.meta.url),
    subjectOf(seed, placement, options) {
      const plan = lifePlanOf(seed, placement, options)
      return { plan, deaths: [], judge: (entries, virtual) => judgeLife(plan, entries, virtual) }
    },
  },
  rooms: {
    program: new URL('./rooms/program.ts', import.meta.url),
    subjectOf(seed, placement, options) {
      const plan = roomsPlanOf(seed, placement, options)
      const { deaths } = plan
      return { plan, deaths, judge: (entries, virtual) => judgeRooms(plan, entries, virtual) }
    },
  },
}
