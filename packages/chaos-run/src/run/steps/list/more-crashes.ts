// Spends the time that the user gives beyond the usual.
import { amidTraffic } from '../dangers.ts'
import { moment, own } from '../moments.ts'
import type { BatteryStep } from '../step.ts'

/** The default of `--time`. What is given beyond it goes to further crashes. */
const USUAL_TIME_MS = 110_000

export const moreCrashes: BatteryStep = {
  name: 'more-crashes',
  summary: 'Further crashes, if `--time` is above 110 s.',
  needs: [],
  usualSeconds: 0,
  danger: amidTraffic('a crash came'),
  moments(subject, { timeMs = USUAL_TIME_MS }) {
    const seconds = (timeMs - USUAL_TIME_MS) / 1_000
    return seconds < 1 ? [] : [moment('more crashes', seconds, own(subject, 'crash-client'))]
  },
}
