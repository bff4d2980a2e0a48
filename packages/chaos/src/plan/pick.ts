// Random choice.
import type { Random } from '@actorlog/io-interfaces'

/** One of these, with equal probability; the list must not be empty. */
export function pick<T>(from: readonly T[], random: Random): T {
  return from[random.below(from.length)] as T
}
