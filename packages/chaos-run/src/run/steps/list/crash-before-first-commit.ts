// Finds a consumer that starts at the latest offset.
import { beforeWork, isFromTopic } from '../dangers.ts'
import { crash, own } from '../moments.ts'
import { joins } from '../needs.ts'
import type { BatteryStep } from '../step.ts'

export const crashBeforeFirstCommit: BatteryStep = {
  name: 'crash-before-first-commit',
  summary: 'A crash before the first records of a partition. The new process must not skip them.',
  needs: [joins],
  repeatsAlone: true,
  isQuick: true,
  danger: beforeWork('a new process got records after the first crash', isFromTopic),
  moments(subject) {
    const { faults, ...rest } = crash(subject, 'first-commit')
    // Only a consumer without a committed offset asks where to begin.
    return [
      { ...rest, faults: [...faults, own(subject, 'request-errors', { api: 'ListOffsets' })] },
    ]
  },
}
