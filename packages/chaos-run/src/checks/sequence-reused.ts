// A client that gives different records one sequence number. The broker keeps the first, and acknowledges both.

import { reusedSequences } from '../facts/sequences.ts'
import { sendSteps, storyOf } from '../facts/story.ts'
import { type Check, earliestOfEach } from './finding.ts'

export const sequenceReused: Check = {
  name: 'sequence-reused',
  promise: 'each record has a sequence number of its own',
  breach: 'different records have the same sequence number',
  isQuick: true,
  applies: ({ history }) => history.sends.all.some(({ isIdempotent }) => isIdempotent) || undefined,
  find: (evidence) =>
    earliestOfEach(reusedSequences(evidence), ({ send }) => send.topic).map(
      ([{ send, index, record, earlier }, count]) => {
        const { topic, partition } = send
        const number = `sequence number ${send.sequence + index} of producer ${send.producer}`
        const steps = [
          ...sendSteps(
            earlier.send,
            index,
            `${earlier.record.label}, with ${number}, was sent`,
          ).slice(0, 1),
          ...sendSteps(send, index, `${record.label}, with the same number, was sent`),
        ]
        return {
          severity: 'violation',
          blame: 'library',
          summary: (some) =>
            `${some('record')} of ${topic} dropped as repeats, because the client used their sequence numbers twice`,
          count,
          record: { label: record.label, topic, partition },
          story: storyOf(
            steps,
            `the broker took it for a retry of ${earlier.record.label}, and never appended it`,
          ),
          remedy:
            'this is a bug of the Kafka client; upgrade it, or await each send before the next, or set enable.idempotence=false',
        }
      },
    ),
}
