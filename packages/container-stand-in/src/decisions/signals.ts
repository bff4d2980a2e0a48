// What a signal does to a JVM that is the first process of its container.
import { EngineError, Refusal } from './errors.ts'

/** Linux's signals, from the number 1. */
const NAMES =
  `HUP INT QUIT ILL TRAP ABRT BUS FPE KILL USR1 SEGV USR2 PIPE ALRM TERM STKFLT CHLD CONT STOP TSTP
  TTIN TTOU URG XCPU XFSZ VTALRM PROF WINCH IO PWR SYS`.split(/\s+/)
const REAL_TIME = /^(RTMIN(\+\d\d?)?|RTMAX(-\d\d?)?|3[4-9]|[45]\d|6[0-4])$/
/** These freeze or crash a JVM. */
const REFUSED = ['STOP', 'ILL', 'BUS', 'FPE', 'SEGV', 'USR2']

/** `terminate` is a controlled shutdown, and `signal` changes nothing. */
export interface SignalEffect {
  readonly action: 'kill' | 'terminate' | 'signal'
  readonly exitCode?: number
}

/** The first process ignores every signal for which it has no handler. QUIT only makes a JVM list its threads. */
export function effectOfSignal(signal: string, isStop = false): SignalEffect {
  const name = NAMES[Number(signal) - 1] ?? signal.toUpperCase().replace(/^SIG/, '')
  if (!NAMES.includes(name) && !REAL_TIME.test(name))
    throw new EngineError(400, `invalid signal: ${signal.slice(0, 100)}`)
  // A stop ends the container in any case.
  if (REFUSED.includes(name) && isStop) return { action: 'kill' }
  if (REFUSED.includes(name))
    throw new Refusal(`the signal ${signal}`, 'send SIGKILL or SIGTERM, or pause the container')
  if (['HUP', 'INT', 'TERM'].includes(name))
    return { action: 'terminate', exitCode: 128 + NAMES.indexOf(name) + 1 }
  return { action: name === 'KILL' ? 'kill' : 'signal' }
}
