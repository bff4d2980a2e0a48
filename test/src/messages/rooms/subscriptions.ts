// When each actor was a subscriber, as far as the account tells, and which published messages it is therefore owed.
import type { EntryOf } from '../history.ts'
import { isOrderly, NEVER, type RoomsHistory, type Story } from './history.ts'
import { SETS } from './plan.ts'

type Status = 'yes' | 'maybe' | 'no'

interface Change {
  readonly index: number
  readonly status: Status
}

/** What may change a status. */
interface Cause {
  readonly index: number
  readonly apply: (before: Status) => Status
}

/** One published message for one subscriber. */
export interface Copy {
  readonly story: Story
  readonly label: string
}

/** One actor in one set. */
export class Subscription {
  readonly label: string
  readonly set: string
  readonly #history: RoomsHistory
  readonly #changes: Change[] = [{ index: -1, status: 'no' }]

  constructor(history: RoomsHistory, label: string, set: string) {
    this.label = label
    this.set = set
    this.#history = history
    const causes = [...this.#calls(), ...this.#stops(), ...this.#deaths()]
    for (const { index, apply } of causes.sort((a, b) => a.index - b.index)) {
      const before = this.statusAt(index)
      if (apply(before) !== before) this.#changes.push({ index, status: apply(before) })
    }
  }

  statusAt(index: number): Status {
    return this.#changes.findLast((change) => change.index <= index)?.status ?? 'no'
  }

  /** The first place after `index` with another status. */
  changeAfter(index: number): number {
    return this.#changes.find((change) => change.index > index)?.index ?? NEVER
  }

  /**
   * A message that is under way when an actor leaves is not owed to it. So the message must be known to have arrived
   * before: by a rest, by a later message of its thread, or by an order to stop that its thread has sent behind it.
   */
  isOwed(story: Story): boolean {
    const history = this.#history
    const { label } = this
    const { index, thread, to } = story.posting
    if (to !== this.set || !story.isPosted || this.statusAt(index) !== 'yes') return false
    const [end, rest] = [this.changeAfter(index), history.restAfter(index)]
    const isKeyed = history.roleOf(label).type === 'keyed'
    if (end >= rest && (isKeyed || history.runningAt(label, rest) !== undefined)) return true
    const isFollowed = history.stories.some(
      ({ posting, takes }) =>
        posting.thread === thread &&
        posting.index > index &&
        takes.some((taken) => taken.index < end && history.life(taken.instance).label === label),
    )
    if (isFollowed) return true
    const life = history.runningAt(label, index)
    if (life === undefined || !isOrderly(life) || life.role.type === 'child') return false
    const [order, ...others] = history.ordersTo(label, index)
    if (order === undefined) return story.sender === undefined && end === history.closing
    return others.length === 0 && order.index === end && order.thread === thread && !order.isOwn
  }

  #own<Type extends 'joining' | 'joined' | 'leaving'>(type: Type): EntryOf<Type>[] {
    const history = this.#history
    return history
      .all(type)
      .filter(
        (entry) =>
          'set' in entry &&
          'instance' in entry &&
          entry.set === this.set &&
          history.life(entry.instance).label === this.label,
      )
  }

  *#calls(): Iterable<Cause> {
    const history = this.#history
    for (const { index } of this.#own('joining'))
      yield { index, apply: (before) => (before === 'yes' ? 'yes' : 'maybe') }
    for (const { index } of this.#own('joined')) {
      const isOrdered = history.ordersTo(this.label, index).some((order) => order.index < index)
      yield { index, apply: () => (isOrdered || index > history.closing ? 'maybe' : 'yes') }
    }
    for (const { index } of this.#own('leaving')) yield { index, apply: () => 'no' }
  }

  *#stops(): Iterable<Cause> {
    const history = this.#history
    const role = history.roleOf(this.label)
    const doubt = (before: Status): Status => (before === 'yes' ? 'maybe' : before)
    if (history.closing !== NEVER) yield { index: history.closing, apply: doubt }
    for (const { to, index } of history.all('ordering'))
      if (history.roleOf(to) === role) yield { index, apply: doubt }
    for (const life of history.livesOf(this.label))
      if (isOrderly(life) || (life.reason === 'failed' && role.supervise === 'stop'))
        yield { index: life.ending, apply: () => 'no' }
  }

  /** A change that nobody has been told of may end with its thread, as the rest of its handler's work does. */
  *#deaths(): Iterable<Cause> {
    const history = this.#history
    const worker = history.workerOf(this.label)
    const restarts = history.roleOf(this.label).supervise === 'restart'
    for (const { index } of history.events('workerDied').filter((it) => it.worker === worker))
      yield { index, apply: (before) => (restarts && this.#isSure(index) ? before : 'maybe') }
  }

  /** Whether a rest, or the answer to an ask, has followed the last change before a death. */
  #isSure(death: number): boolean {
    const history = this.#history
    const changed = this.#changes.findLast(({ index }) => index < death)?.index ?? -1
    if (changed < 0 || history.restAfter(changed) < death) return true
    const call = [...this.#own('joined'), ...this.#own('leaving')].find(
      (it) => it.index === changed,
    )
    const story = history.stories.find(({ posting }) => posting.id === call?.id)
    return story?.posting.how === 'ask' && story.settled?.code === 'ok'
  }
}

const known = new WeakMap<RoomsHistory, Subscription[]>()

/** One for each set and each actor that has ever subscribed. */
export function subscriptionsOf(history: RoomsHistory): Subscription[] {
  return known.getOrInsertComputed(history, () => {
    const labels = history.all('joining').map(({ instance }) => history.life(instance).label)
    return [...new Set(labels)].flatMap((label) =>
      SETS.map((set) => new Subscription(history, label, set)),
    )
  })
}

/** The copies that are owed, and that have neither been taken nor become dead letters. */
export function missingCopiesOf(history: RoomsHistory): Copy[] {
  return history.stories
    .filter(({ posting }) => posting.how === 'publish')
    .flatMap((story) =>
      subscriptionsOf(history)
        .filter((it) => !hasEnded(history, story, it.label) && it.isOwed(story))
        .map(({ label }) => ({ story, label })),
    )
}

function hasEnded(history: RoomsHistory, story: Story, label: string): boolean {
  const { posting, takes, deadLetters } = story
  const mayDie = history.mayLoseThread(label, posting.index)
  return (
    takes.some(({ instance }) => history.life(instance).label === label) ||
    deadLetters.some(({ id }) => id === history.roleOf(label).id || (id === posting.to && mayDie))
  )
}
