// Finds input that counts as done before its record is sent.
import { hasLostSend, isAmidWork, isToTopic } from '../dangers.ts'
import { crash } from '../moments.ts'
import { sends } from '../needs.ts'
import type { BatteryStep, Subject } from '../step.ts'

export const crashBeforeSend: BatteryStep = {
  name: 'crash-before-send',
  summary:
    'A crash while the sends are held back. If the application sends records side by side without idempotence, a second crash comes while one record is refused and later ones pass.',
  needs: [sends],
  repeatsAlone: true,
  isQuick: true,
  patterns: ['batch', 'key'],
  danger: {
    text: 'a crash came while a send for an input was held back',
    isPerInput: true,
    appliesTo: isToTopic,
    isMet: (at) => isAmidWork(at) && hasLostSend(at),
  },
  moments: (subject) => [
    crash(subject, 'held-send'),
    ...(mayCommitPastSend(subject)
      ? [
          {
            ...crash(subject, 'held-send', 'a crash while one record is refused'),
            input: { kind: 0, isRefused: true },
          },
        ]
      : []),
  ],
}

/** An idempotent producer lets no record pass a refused one, so only a held connection shows such a commit there. */
function mayCommitPastSend({ history, hasOvertaken }: Subject): boolean {
  const { all } = history.sends
  const overlaps = all.some((send, at) => {
    const before = all[at - 1]
    return before?.result && before.request !== send.request && send.atMs <= before.result.atMs
  })
  const isPlain = all.every(({ isIdempotent, acks }) => !isIdempotent && acks !== 0)
  return isPlain && history.counts.commits > 0 && (overlaps || hasOvertaken === true)
}
