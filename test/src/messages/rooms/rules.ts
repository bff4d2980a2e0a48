// All rules for the programs about rooms. Most hold for a whole run. Those of what is *due* hold whenever the program
// has come to rest: it waits for them after each round, and notes as broken what does not come.
import type { Entry } from '../account.ts'
import type { Violation } from '../rules.ts'
import type { Verdict, VirtualFacts } from '../subject.ts'
import { BROADCAST_RULES, BROADCASTS_DUE } from './broadcast-rules.ts'
import { RoomsHistory, type Rules } from './history.ts'
import { INSTANCE_RULES, INSTANCES_DUE } from './instance-rules.ts'
import { MESSAGE_RULES, MESSAGES_DUE } from './message-rules.ts'
import type { RoomsPlan } from './plan.ts'
import { POOL_RULES, POOLS_DUE } from './pool-rules.ts'
import { TREE_RULES, TREES_DUE } from './tree-rules.ts'

const RULES = [MESSAGE_RULES, INSTANCE_RULES, BROADCAST_RULES, TREE_RULES, POOL_RULES]
const DUE = [MESSAGES_DUE, INSTANCES_DUE, BROADCASTS_DUE, TREES_DUE, POOLS_DUE]

/** What has yet to happen. */
export function dueOf(history: RoomsHistory): Violation[] {
  return violationsOf(history, DUE)
}

/** Nearly all that such a program sees depends on a race, so it has no results to compare between placements. */
export function judgeRooms(
  plan: RoomsPlan,
  entries: readonly Entry[],
  virtual: VirtualFacts | undefined,
): Verdict {
  const history = new RoomsHistory(plan, entries)
  const violations = [
    ...history.all('broken').map(({ rule, text }) => ({ rule, text })),
    ...violationsOf(history, RULES),
    ...violationsOf(history, [MESSAGES_DUE, BROADCASTS_DUE]),
    ...(virtual?.warnings ?? []).map((text) => ({ rule: 'no-warning', text })),
  ]
  const distinct = new Map(violations.map((each) => [each.text, each]))
  return { violations: [...distinct.values()], results: new Map() }
}

function violationsOf(history: RoomsHistory, tables: readonly Rules[]): Violation[] {
  return tables
    .flatMap((rules) => Object.entries(rules))
    .flatMap(([rule, find]) => [...find(history)].map((text) => ({ rule, text })))
}
