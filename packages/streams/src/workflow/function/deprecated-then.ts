// DEPRECATED, and kept only for released programs: the one exception to the rule for signals (decision 0013).
//
// A receive that has lost a race takes nothing. But release 0.3.0 has promised that a `then` whose callback only
// assigns to a variable still runs, and it has told such a callback by its source text. No other result may rest on
// that, and
// the pattern must stay as it is: a wider one would change other programs, and a narrower one would break these.
import type { Races, Waits } from './waits.ts'

const ASSIGNS = /^[^{=]*(=>\s*\(?|(=>\s*)?\{(.*[;\n{)])?)\s*[\w$.]+\s*[-+|&?]*=[^=>]/s
const RETURNS = /\b(return|throw)\b(?!\s*[;}\n])/

export const DEPRECATION =
  "A receive has lost a race, and goes on only because its then() assigns to a variable. That is deprecated, as it depends on how the callback is spelled. Set the variable in a handler: this.on('stop', () => { isStopped = true })."

/** `derived` is what `then` has made of `source`, which is a receive's promise or is made of one. */
export function applyException(
  callback: unknown,
  source: Waits,
  derived: Waits,
  races?: Races,
): void {
  const text = `${callback}`
  if (!ASSIGNS.test(text) || RETURNS.test(text)) return
  source.awaited()
  derived.onChange = () => {
    if (races !== undefined && derived.hasLost && source.receive?.hasOutcome === false)
      races.usesException = true
  }
}
