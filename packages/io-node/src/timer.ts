// A timer of any length. Node's own fires at once if the delay does not fit 32 bits, which is 24.8 days.

const DELAY_MS_MAX = 2 ** 31 - 1

/** Calls `due` after `afterMs`; the returned function cancels it. */
export function startTimer(afterMs: number, due: () => void): () => void {
  let timeout: NodeJS.Timeout
  const wait = (leftMs: number): void => {
    timeout =
      leftMs > DELAY_MS_MAX
        ? setTimeout(() => wait(leftMs - DELAY_MS_MAX), DELAY_MS_MAX)
        : setTimeout(due, leftMs)
  }
  wait(afterMs)
  return () => clearTimeout(timeout)
}
