// Which of several inputs has the next record: the one with the earliest event time, as in Kafka Streams. Pure.

/** An input's next record has this event time; or it has none, as the log has none, or as it is not fetched yet. */
export type InputHead = number | 'at-end' | 'behind'

/** The index of the input; undefined if there is no record, or an input that is behind may have an earlier one. */
export function chooseInput(heads: readonly InputHead[], latest: number): number | undefined {
  let chosen: number | undefined
  let earliest = Number.POSITIVE_INFINITY
  for (const [index, head] of heads.entries()) {
    if (head === 'behind') return undefined
    if (head === 'at-end') continue
    // A wrong time in the future would hold up the records behind it for as long as another input has any.
    const isAlone = head > latest && heads.some((it) => typeof it === 'number' && it <= latest)
    const time = isAlone ? Number.NEGATIVE_INFINITY : head
    if (time >= earliest) continue
    chosen = index
    earliest = time
  }
  return chosen
}
