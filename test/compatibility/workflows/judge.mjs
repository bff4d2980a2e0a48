// Compares what the shop has seen with how the orders have ended. Pure.

/** By plan: how the order ends, and the steps that it makes, apart from the second version's `check`. */
export const PLANS = {
  approved: [/^ship /, 'reserve charge ship'],
  'approved early': [/^ship /, 'reserve charge ship'],
  flaky: [/^ship /, 'reserve charge ship'],
  rejected: [/not approved/, 'reserve charge refund release'],
  'flaky and rejected': [/not approved/, 'reserve charge refund release'],
  'cancelled in a step': [/^ACTOR_CANCELLED/, 'reserve charge refund release'],
  declined: [/declined/, 'reserve charge refund release'],
}

const ORDER = ['check', 'reserve', 'charge', 'ship', 'refund', 'release']

/** Returns what is wrong, by check. */
export function judge(orders, allCalls) {
  const wrong = { ends: [], repeats: [], compensations: [] }
  for (const { id, plan, outcome, outcomeAgain, endSeenAt, version } of orders) {
    const calls = allCalls.filter((it) => it.id === id)
    const [end, steps] = PLANS[plan]
    const wanted = version === 2 ? `check ${steps}` : steps
    // A second run of the id would have other keys.
    const made = [...new Map(calls.map(({ key, action }) => [key, action])).values()].join(' ')
    if (!end.test(outcome) || outcome !== outcomeAgain || made !== wanted)
      wrong.ends.push(`${id} (${plan}) gave ${outcome}, then ${outcomeAgain}, with ${made}`)
    // A step is known to be finished once a later one has begun, or the result is out.
    for (const { action, sentAt } of calls) {
      const later = calls.filter((it) => ORDER.indexOf(it.action) > ORDER.indexOf(action))
      if (sentAt > Math.min(endSeenAt, ...later.map((it) => it.sentAt)))
        wrong.repeats.push(`${action} of ${id}`)
    }
    const done = new Set(calls.filter(({ isDone }) => isDone).map(({ action }) => action))
    const isShipped = outcome.startsWith('ship ')
    if (
      done.has('ship') !== isShipped ||
      ['refund', 'release'].some((it) => done.has(it) === isShipped)
    )
      wrong.compensations.push(`${id} gave ${outcome} after ${[...done]}`)
  }
  return {
    'each order ends once, as its plan says': wrong.ends,
    'no finished step is repeated': wrong.repeats,
    'each failed order is compensated, and no other': wrong.compensations,
  }
}

/** The calls that have succeeded, and were made again all the same. */
export function madeAgain(calls) {
  return calls.filter(
    ({ key, isDone }, at) => isDone && calls.findLastIndex((it) => it.key === key) > at,
  )
}
