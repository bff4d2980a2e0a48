// What the console's routes for entities and for processors show in the same way.

import type { Client } from '@actorlog/client'
import type { OwnershipView, StoredView } from '@actorlog/console'
import { cutOff, ownersOf, scheduleText, valueText } from '@actorlog/operations/programs'
import type { TimerDescription } from '@actorlog/stateful-system'

export const ARGUMENTS_LENGTH_MAX = 200
const TIMERS_MAX = 100
const STATE_LENGTH_MAX = 100_000

export function ownershipOf(program: Parameters<typeof ownersOf>[0]): OwnershipView {
  const { partitions } = program
  const owners = ownersOf(program)
  const unowned = owners === null ? null : partitions.filter(({ owner }) => !owner).length
  return { partitions: partitions.length, owners, unowned }
}

export function storedView(stored: {
  readonly state: unknown
  readonly timers: readonly TimerDescription[]
}): StoredView {
  const { state, timers } = stored
  return {
    state: state === undefined ? undefined : cutOff(valueText(state), STATE_LENGTH_MAX),
    timerCount: timers.length,
    timers: timers.slice(0, TIMERS_MAX).map(({ args, ...timer }) => {
      const texts = args.map((it) => valueText(it, { isOneLine: true }))
      const schedule = scheduleText(timer)
      return { ...timer, schedule, args: cutOff(texts.join(', '), ARGUMENTS_LENGTH_MAX) }
    }),
  }
}

/** Says that there is no such program, where `read` would name one of its topics. */
export async function ofProgram<Result>(
  type: 'entity' | 'processor',
  client: Client,
  name: string,
  read: () => Promise<Result>,
): Promise<Result> {
  const { ENTITIES, PROCESSORS, ofKnown } = await import('@actorlog/operations/programs')
  return await ofKnown(type === 'entity' ? ENTITIES : PROCESSORS, client, name, read())
}
