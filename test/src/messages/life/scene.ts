// What the steps of a program about life have in common.
import type { PlainSystem, Ref } from '@actorlog/runtime/actors'
import { wait } from '../performer.ts'
import type { RoleInput } from './actors.ts'
import { client, type Order, SENDS, type Send } from './client.ts'
import type { Client, LifePlan } from './plan.ts'

/** One role's actor in its running system. */
export interface Scene extends RoleInput {
  readonly plan: LifePlan
  readonly system: PlainSystem
  readonly ref: Ref
  /** The settings of the service. */
  readonly outages: Int32Array
}

const PATIENCE_MS = 10_000
let clientCount = 0

/** Has a client send to the scene's actor. */
export async function sendFrom(
  { system, account, ref }: Scene,
  from: Client,
  send: Send,
  given: Partial<Order> & Pick<Order, 'message'>,
): Promise<number[]> {
  const order = { account, to: ref, count: 1, client: 0, clients: 1, ...given }
  if (from === 'main') return (await SENDS[send](order)) ?? []
  const sender = await system.spawn(client, `${++clientCount}`, { worker: from })
  return (await sender.ask.run(send, order)) ?? []
}

/** Waits for a fact. If it never comes, the program goes on, and a rule says what is missing. */
export async function until(holds: () => boolean | Promise<boolean>): Promise<void> {
  for (let ms = 1; !(await holds()) && ms < PATIENCE_MS; ms *= 2) await wait(ms)
}
