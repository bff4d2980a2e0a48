// How the main program and the actors send a message, and note what becomes of it. This is a user's code.
import {
  type Broadcast,
  broadcast,
  type Ref,
  type ServiceDefinition,
  service,
} from '@actorlog/runtime/actors'
import { nextNumber, note } from '../account.ts'
import { MESSAGES_MAX, type RoomsPlan, type Script, type Send } from './plan.ts'

/** What every thread has. */
export interface Stage {
  readonly plan: RoomsPlan
  readonly account: SharedArrayBuffer
}

/** A ref, with the label of the actor that it was made for. */
export interface Contact {
  readonly ref: Ref
  readonly label: string
}

/** By the ids of their roles. */
export type Contacts = Readonly<Record<string, Contact | undefined>>

/** The main program, or an instance. */
export interface Sender extends Stage {
  readonly instance?: number
  readonly publisher: {
    publish(broadcast: Broadcast, key?: string): Record<string, Method>
  }
  /** Undefined for a child that the sender does not know. */
  contactOf(role: string, given: Contacts): Contact | undefined
}

/** The arguments of each message. */
export type Arguments = [script: Script, contacts: Contacts, value: Value]

type Method = (...args: unknown[]) => Promise<unknown>
type Value = { marks: number[] } | Uint8Array | undefined

/** Above the size from which the judge's small product sends a block of its own. */
const VALUE_BYTES = 1500

/** An actor by key takes no input, so the stage is a service. */
export const StageService: ServiceDefinition<Stage, Stage> = service('stage', {
  open: (stage: Stage) => stage,
})

export const MESSAGES: readonly string[] = Array.from({ length: MESSAGES_MAX }, (_, id) => `m${id}`)
export const chat: Broadcast = broadcast('chat', MESSAGES)

/** Resolves when the promise of the call has settled. */
export async function post(sender: Sender, send: Send, given: Contacts = {}): Promise<void> {
  const { account, instance: by, publisher } = sender
  const { type: how, to, script } = send
  const contact = how === 'publish' ? undefined : sender.contactOf(to, given)
  if (how !== 'publish' && contact === undefined) return
  const id = nextNumber(account)
  if (id >= MESSAGES_MAX) return
  const contacts = Object.fromEntries(
    receiversOf(script).map((role) => [role, sender.contactOf(role, given)]),
  )
  const value = valueFor(script)
  note(account, { type: 'posting', id, how, to: contact?.label ?? to, by })
  try {
    const methods =
      contact?.ref[how === 'ask' ? 'ask' : 'tell'] ?? publisher.publish(chat, to || undefined)
    // A message without objects takes another path.
    const settled = methods[`m${id}`](...(isBare(script) ? [] : [script, contacts, value]))
    spoil(value)
    note(account, { type: 'posted', id })
    const result = await settled
    if (how === 'ask' && result !== id) note(account, { type: 'wrongValue', id })
    note(account, { type: 'settled', id, code: 'ok' })
  } catch (error) {
    const { code = String(error).slice(0, 100), outcome } = Object(error)
    note(account, { type: 'settled', id, code, outcome })
  }
}

/** Changes a value as a sender or a receiver may. False if it had been changed before. */
export function spoil(value: Value): boolean {
  if (value === undefined) return true
  if ('marks' in value) return value.marks.push(0) === 1
  const isIntact = value[0] === 0
  value.fill(1)
  return isIntact
}

function valueFor({ value }: Script): Value {
  if (value === 'none') return undefined
  return value === 'plain' ? { marks: [] } : new Uint8Array(VALUE_BYTES)
}

function isBare({ actions, waitMs, ending, value }: Script): boolean {
  return actions.length === 0 && waitMs === 0 && ending === 'return' && value === 'none'
}

function receiversOf({ actions }: Script): string[] {
  return actions.flatMap((action) => {
    if (action.type === 'stop') return [action.to]
    const isToActor = action.type === 'tell' || action.type === 'ask'
    return isToActor ? [action.to, ...receiversOf(action.script)] : []
  })
}
