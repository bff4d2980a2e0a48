// The bounded account of what a partition has passed on never hides a message, and lets a steady stream go by.
import t from 'tap'
import { type LineageProgress, mayHaveLeft, withCommit } from './lineage-progress.ts'

/** The look at index n follows n commits. */
function looksAfter(times: readonly number[]): LineageProgress[] {
  const looks: LineageProgress[] = [{ newest: 0, unfinished: null, passedOn: [] }]
  for (const time of times)
    looks.push({
      newest: 0,
      unfinished: null,
      passedOn: withCommit(looks.at(-1)?.passedOn ?? [], time),
    })
  return looks
}

t.test('what is passed on between two looks is found', async (t) => {
  const times = Array.from({ length: 300 }, (_, at) => (at % 50 === 49 ? at - 20 : at))
  const looks = looksAfter(times)
  const hidden = times.filter((time, at) =>
    looks.slice(at + 1).some((second) => !mayHaveLeft(looks[at], second, time)),
  )
  t.same(hidden, [])
})

t.test('later messages do not keep a reader waiting', async (t) => {
  const looks = looksAfter(Array.from({ length: 10_000 }, (_, at) => at))
  t.equal(looks[10_000]?.passedOn.length, 16)
  t.notOk(mayHaveLeft(looks[9_900], looks[10_000], 9_500))
})
