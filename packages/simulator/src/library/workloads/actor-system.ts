// A system of actors in a simulated process.
import type { Client } from '@actorlog/client'
import { codeOf, messageOf } from '@actorlog/runtime/actors'
import { StatefulSystem } from '@actorlog/stateful-system'
import { causesOf } from '../checkers/c87-own-errors.ts'
import type { SimProcess } from '../process/sim-process.ts'

const RETRY_REPORT = /^Attempt \d+ at /

/** Starts it without worker threads, on the connection of the process; `failed` gets the errors that it reports. */
export async function startSystem(
  client: Client,
  process: SimProcess,
  failed: (error: unknown) => void,
): Promise<StatefulSystem> {
  const system = await StatefulSystem.start({ workers: 0, cluster: client })
  system.watch((event) => {
    if (event.type !== 'actorFailed') return
    process.tell(`${event.name}/${event.id} fails in ${event.handler}: ${messageOf(event.error)}`)
    // The retry of a handler is no failure of its process, so it must excuse nothing.
    if (!RETRY_REPORT.test(messageOf(event.error))) process.actorFailed(event.error)
    failed(event.error)
  })
  return system
}

/** Whether an actor or processor refuses to run, because its topics are not those that it has stored positions of. */
export function isRefusal(error: unknown): boolean {
  return causesOf(error).some((cause) => codeOf(cause) === 'ACTOR_INVALID_ARGUMENT')
}
