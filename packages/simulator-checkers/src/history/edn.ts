// Exports histories as EDN for Jepsen's Kafka checker: an invocation and a completion for each send and poll,
// partitions and values as numbers, times in ns. Operations that the checker does not support (commits, metadata) are
// left out.
import type { AssignedOperation, Operation, PollOperation, SendOperation } from './operation.ts'

const NS_PER_US = 1_000

/** Lines of EDN, in the order of events. */
export function* toEdn(operations: readonly Operation[]): Generator<string> {
  const names = new Numbers()
  const values = new Numbers()
  const events = operations.flatMap((one) => {
    if (one.f !== 'send' && one.f !== 'poll' && one.f !== 'assigned') return []
    const end = { atUs: one.endedAtUs ?? one.calledAtUs, rank: 1, one }
    return [{ atUs: one.calledAtUs, rank: 0, one }, end]
  })
  // At equal times, completions come first: the next caller already knows of them.
  events.sort((a, b) => a.atUs - b.atUs || b.rank - a.rank)
  const written = new Set<Operation>()
  for (const [index, { atUs, one, rank }] of inOrder(events, written).entries()) {
    const type = rank === 0 ? 'invoke' : one.outcome === 'open' ? 'info' : one.outcome
    const micro = 'partitions' in one ? assigned(one, names) : moved(one, rank, names, values)
    const f = 'partitions' in one ? 'assign' : one.f
    const when = `:index ${index} :time ${atUs * NS_PER_US} :process ${one.client}`
    yield `{${when} :type :${type} :f :${f} :value ${micro}}`
  }
}

interface Event {
  readonly atUs: number
  readonly rank: number
  readonly one: SendOperation | PollOperation | AssignedOperation
}

/** An operation without a duration must still be invoked before it completes. */
function inOrder(events: readonly Event[], written: Set<Operation>): Event[] {
  const ordered: Event[] = []
  for (const event of events) {
    if (event.rank === 0 && written.has(event.one)) continue
    if (event.rank === 1 && !written.has(event.one)) ordered.push({ ...event, rank: 0 })
    written.add(event.one)
    ordered.push(event)
  }
  return ordered
}

/** Numbers names in the order of their first appearance. */
class Numbers {
  readonly #known = new Map<string, number>()

  of(name: string): number {
    const known = this.#known.get(name) ?? this.#known.size
    this.#known.set(name, known)
    return known
  }
}

function moved(
  one: SendOperation | PollOperation,
  rank: number,
  names: Numbers,
  values: Numbers,
): string {
  const key = names.of(`${one.topic}-${one.partition}`)
  if (one.f === 'poll') {
    if (rank === 0 || one.outcome !== 'ok') return '[[:poll]]'
    const pairs = one.values.map((value, i) => `[${one.offsets[i]} ${values.of(value)}]`)
    return `[[:poll {${key} [${pairs.join(' ')}]}]]`
  }
  const sends = one.values.map((value, i) => {
    const number = values.of(value)
    const isTold = rank === 1 && one.outcome === 'ok' && one.baseOffset >= 0
    return `[:send ${key} ${isTold ? `[${one.baseOffset + i} ${number}]` : number}]`
  })
  return `[${sends.join(' ')}]`
}

function assigned({ partitions }: AssignedOperation, names: Numbers): string {
  return `[${partitions.map(({ topic, partition }) => names.of(`${topic}-${partition}`)).join(' ')}]`
}
