// The part of C98 that counts signals and asks: a run without an end gets numbered values from everywhere, and must
// have each once. Pure.

/** What was sent to the tally. */
export interface SentValue {
  /** The cluster has stored it. */
  isAcknowledged: boolean
  /** Of an ask: its place among the values, counted from 1. */
  answer?: number
}

/** What is wrong with the values that the tally has, in words. With `isSettled`, none may be missing. */
export function tallyFaults(
  sent: ReadonlyMap<string, SentValue>,
  values: readonly string[],
  isSettled: boolean,
): string[] {
  const faults = values.flatMap((value, at) => {
    if (values.indexOf(value) < at) return `has got '${value}' twice`
    return sent.has(value) ? [] : `has got '${value}', which nobody has sent`
  })
  for (const [value, { isAcknowledged, answer }] of sent) {
    const place = values.indexOf(value) + 1
    if (place === 0 && isAcknowledged && isSettled) faults.push(`has lost '${value}'`)
    if (answer !== undefined && answer !== place)
      faults.push(`has answered '${value}' with ${answer}, and has it in place ${place}`)
  }
  return faults
}
