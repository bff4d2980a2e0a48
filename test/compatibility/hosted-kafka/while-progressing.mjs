// Waits for a backlog, which on a busy machine outlasts any fixed time.
import { eventually } from '@actorlog/assert/eventually'

const STALL_MS = 120_000

/** Resolves when `count()` has reached `wanted`, and rejects when it stops growing. */
export async function whileProgressing(what, count, wanted) {
  for (let before = count(); before < wanted; before = count())
    await eventually(() => count() > before, { what, timeoutMs: STALL_MS, seen: count })
}
