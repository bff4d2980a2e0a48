// Registers one listener per signal, however many calls share it: Node warns of a leak at the eleventh listener, and a
// server may pass one signal to all its calls.
import { noteMayHaveRun } from '@actorlog/io-interfaces'

interface Shared {
  readonly all: Set<() => void>
  readonly hear: () => void
}

const signals = new WeakMap<AbortSignal, Shared>()

/** Calls `aborted` when the signal aborts; the returned function unsubscribes. */
export function onAbort(signal: AbortSignal | undefined, aborted: () => void): () => void {
  if (signal === undefined) return () => {}
  const shared = signals.get(signal) ?? listen(signal)
  shared.all.add(aborted)
  return () => {
    if (!shared.all.delete(aborted) || shared.all.size > 0) return
    signal.removeEventListener('abort', shared.hear)
    signals.delete(signal)
  }
}

function listen(signal: AbortSignal): Shared {
  const all = new Set<() => void>()
  const hear = (): void => {
    // These calls are under way, and reject with the same object as the jobs of a pool that share the signal.
    noteMayHaveRun(signal.reason)
    for (const aborted of [...all]) aborted()
  }
  const shared = { all, hear }
  signals.set(signal, shared)
  signal.addEventListener('abort', hear)
  return shared
}
