// The rules of broadcasts. Their order and their dead letters are judged with all messages, in `message-rules.ts`.
import type { Violation } from '../rules.ts'
import { nameOf, type RoomsHistory, type Rules } from './history.ts'
import { type Copy, missingCopiesOf, subscriptionsOf } from './subscriptions.ts'

/** How far a loop of awaited publishes may be ahead of a full mailbox. */
const LEAD_MAX = 16

export const BROADCAST_RULES: Rules = {
  /** An actor gets only what is published while it is a subscriber. */
  *'only-subscribers'(history) {
    for (const { name, posting, takes } of history.stories) {
      if (posting.how !== 'publish') continue
      for (const taken of takes) {
        const life = history.life(taken.instance)
        const subscription = subscriptionsOf(history).find(
          ({ label, set }) => label === life.label && set === posting.to,
        )
        const wasOut =
          subscription === undefined ||
          (subscription.statusAt(posting.index) === 'no' &&
            subscription.changeAfter(posting.index) > taken.index)
        if (wasOut) yield `${name} has reached ${nameOf(life)}, which is no subscriber`
      }
    }
  },

  /** A loop of awaited publishes goes at the pace of the slowest subscriber. */
  *paced(history) {
    for (const { index, set } of history.all('pacing')) {
      const rest = history.restAfter(index)
      if (history.mayDie(undefined, index)) continue
      const loop = history.stories.filter(
        ({ posting, sender }) =>
          sender === undefined &&
          posting.how === 'publish' &&
          posting.index > index &&
          posting.index < rest,
      )
      for (const subscription of subscriptionsOf(history).filter((it) => it.set === set)) {
        const { label } = subscription
        const { capacity, overflow } = history.roleOf(label)
        if (overflow === 'reject' || !loop.every((story) => subscription.isOwed(story))) continue
        const early = loop.find(({ settled }, at) => {
          const behind = loop[at - capacity - LEAD_MAX]
          const taken = behind?.takes.find((it) => history.life(it.instance).label === label)
          return taken !== undefined && settled !== undefined && settled.index < taken.index
        })
        if (early !== undefined) yield `the publish of ${early.name} is too far ahead of ${label}`
      }
    }
  },
}

export const BROADCASTS_DUE: Rules = {
  /** Each publish that follows a subscribe reaches that subscriber, or is reported. */
  *'misses-none'(history) {
    for (const copy of missingCopiesOf(history))
      if (!mayBeCounted(history, copy)) yield `${copy.label} has missed ${copy.story.name}`
  },
}

/** Whether the event `workerDied` may be the report of a copy. */
export function mayBeCounted(history: RoomsHistory, { story, label }: Copy): boolean {
  return history.mayLoseSender(story) || history.mayLoseThread(label, story.posting.index)
}

/** What the other subscribers lack while the one of the role `slow` takes nothing. */
export function heldUpCopiesOf(history: RoomsHistory, slow: string): Violation[] {
  // After a death, a hook may rightly wait for the slow actor.
  return missingCopiesOf(history)
    .filter(({ label }) => history.roleOf(label).id !== slow)
    .filter(({ story }) => !history.mayDie(undefined, story.posting.index))
    .map(({ story, label }) => ({
      rule: 'slow-subscriber',
      text: `${label} does not get ${story.name} while ${slow} is busy`,
    }))
}
