// The battery feeds a retry topic that nothing has shown to be one. What the application adds there is no input.

import { type ApplicationEvidence, onceForEach } from '../facts/evidence.ts'
import { feedsOf } from '../facts/feed.ts'
import type { StoredRecord } from '../tap/final-logs.ts'
import { mentionFinder } from './mentions.ts'

/** The copies of other inputs that the application has put into a fed topic, if it began that during the battery. */
export const retriedCopies: (evidence: ApplicationEvidence) => ReadonlySet<StoredRecord> =
  onceForEach(({ plan, history, logs }) => {
    const fed = [...new Set(feedsOf(plan).map(({ topic }) => topic))]
    const stepMs = history.events.find(({ type }) => type === 'step')?.atMs ?? Infinity
    const recordsOf = (topic: string): StoredRecord[] =>
      logs.ofTopic(topic).flatMap(({ records }) => records)
    const copies = (fed[1] ? fed : []).flatMap((topic) => {
      const sends = history.sends.all.filter((send) => send.topic === topic)
      if (sends[0] === undefined || sends[0].atMs < stepMs) return []
      const own = new Set(sends.flatMap(({ records }) => records.map(({ digest }) => digest)))
      const mentionsIn = mentionFinder(fed.filter((each) => each !== topic).flatMap(recordsOf))
      return recordsOf(topic).filter(
        ({ digest, text }) =>
          own.has(digest) && text && mentionsIn(text).some(({ holds }) => holds === 'whole'),
      )
    })
    return new Set(copies)
  })
