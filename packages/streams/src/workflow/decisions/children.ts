// The messages between a run and its children, its parents, and the other runs that it calls. Pure.
import { ActorError } from '@actorlog/runtime/actors'
import { ID_BYTES_MAX } from '../../messages/limits.ts'
import { decodeValue } from '../../state/values.ts'
import { type Call, keyOf } from '../function/calls.ts'
import { PARENTS_MAX } from '../store/limits.ts'
import { type Entry, type Outcome, type Parent, thrownOutcome } from '../store/records.ts'
import type { Changes } from './changes.ts'

/** Of the token, in the id of a child. */
const SUFFIX_LENGTH = 16

/** Starts a child, or makes a send. */
export function callRun(
  changes: Changes,
  entry: Entry,
  call: Extract<Call, { args: string }>,
): void {
  const { workflow, entity: kind } = call.definition
  const token = keyOf(changes.run.state.token, entry)
  const readable = `${changes.run.id}/${entry.name}-${token.slice(0, SUFFIX_LENGTH)}`
  const id = call.id ?? (Buffer.byteLength(readable) > ID_BYTES_MAX ? token : readable)
  entry.child ??= { workflow, id, partitions: kind.partitions }
  if (call.type === 'send')
    changes.tells.push({ kind, id, message: call.message, args: decodeValue(call.args) })
  else {
    const args = [token, decodeValue(call.args), asParent(changes, entry)]
    changes.tells.push({ kind, id: entry.child.id, message: 'start', args })
  }
}

export function cancelChild(changes: Changes, entry: Entry): void {
  if (entry.type !== 'child' || entry.child === undefined || entry.cancellation !== undefined)
    return
  changes.tell(entry.child, 'cancel', [asParent(changes, entry)])
  changes.save(Object.assign(entry, { cancellation: 'sent' }))
}

export function addParent(changes: Changes, parent: Parent): void {
  const { parents, endedAt, status } = changes.run.state
  if (endedAt !== null) return answerParent(changes, parent, changes.read(changes.keys.result))
  if (parents.length < PARENTS_MAX)
    return void parents.push({ ...parent, isStarter: status === 'notStarted' })
  const text = `${changes.label} is the child of ${PARENTS_MAX} runs already.`
  answerParent(changes, parent, thrownOutcome(new ActorError('ACTOR_OVERLOADED', text)))
}

/** A parent may cancel a run that it has started, and awaits alone. Any other only stops waiting. */
export function mayCancel(changes: Changes, parent: Parent): boolean {
  const { state } = changes.run
  const others = state.parents.filter(
    ({ token, number }) => token !== parent.token || number !== parent.number,
  )
  if (others.length === 0 && state.parents[0]?.isStarter === true) return true
  state.parents = others
  answerParent(changes, parent, cancelledOutcome(changes))
  return false
}

export function answerParent(changes: Changes, parent: Parent, result: Outcome): void {
  changes.tell(parent, 'childEnded', [parent.token, parent.number, result])
}

export function cancelledOutcome({ label }: Changes): Outcome {
  return thrownOutcome(new ActorError('ACTOR_CANCELLED', `${label} was cancelled.`))
}

function asParent({ run }: Changes, { number }: Entry): Parent {
  const { settings, id, partition, state } = run
  const { name: workflow, partitions } = settings
  return { workflow, id, partitions, partition, token: state.token, number }
}
