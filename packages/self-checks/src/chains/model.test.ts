// The model gives the results that the manual's examples have, and the generator draws what the judge is meant to try.
import t from 'tap'
import { OUTSIDE, type Stage, type Work } from './chain.ts'
import { summaryOf } from './describe-chain.ts'
import { drawChain } from './draw-chain.ts'
import { FEATURES } from './draw-stages.ts'
import { resultsOf } from './model.ts'

const MAP: Work = { kind: 'map', keepsOneIn: 1, silent: undefined }

function stageOf(inputs: string[], output: string, work: Work, more: Partial<Stage> = {}): Stage {
  const unused = { idleTimeoutMs: undefined, keyBy: undefined, table: undefined, slow: undefined }
  return { name: output, inputs, output, work, graceMs: 0, sendsNewKeys: false, ...unused, ...more }
}

/** The input is `TOPIC TIME` for each record, all with one key. The ids of earlier results are cut to their stage. */
function results(stages: Stage[], input: string[]): string[] {
  const records = input.map((text, ordinal) => {
    const [topic = '', time] = text.split(' ')
    const id = text.replace(' ', '')
    return { topic, key: 'k', time: Number(time), value: { id, what: id, by: OUTSIDE, ordinal } }
  })
  return resultsOf({ keys: ['k'], stages }, records).map(
    ({ topic, time, value }) => `${topic} ${time}: ${value.what.replace(/(-\d+)-\w+/g, '$1')}`,
  )
}

t.test('a hopping window excludes its end, and its result has its last millisecond', async (t) => {
  const hopping = stageOf(['in'], 'out', { kind: 'fixed', size: 20, advance: 10, sends: 'closed' })
  t.same(results([hopping], ['in 19', 'in 20']).sort(), [
    'out 19: window 0..20 of in19',
    'out 29: window 10..30 of in19 in20',
    'out 39: window 20..40 of in20',
  ])
})

t.test('a session takes records that are at most its gap apart', async (t) => {
  const session = stageOf(['in'], 'out', { kind: 'session', gap: 10, sends: 'closed' })
  t.same(results([session], ['in 0', 'in 10', 'in 21']), [
    'out 10: window 0..10 of in0 in10',
    'out 21: window 21..21 of in21',
  ])
})

t.test('the kinds of joins differ in the records without a partner', async (t) => {
  const joined = (keeps: 'inner' | 'left' | 'outer') =>
    results(
      [stageOf(['l', 'r'], 'out', { kind: 'join', within: 10, keeps })],
      ['l 0', 'r 10', 'l 30', 'r 41'],
    )
  const all = ['out 10: pair l0 of l0 r10', 'out 30: unmatched of l30', 'out 41: unmatched of r41']
  t.same(
    [joined('inner'), joined('left'), joined('outer')],
    [all.slice(0, 1), all.slice(0, 2), all],
  )
})

t.test('a lookup finds the value of its time', async (t) => {
  const table = { topic: 'prices', hasHistory: true }
  const stages = [stageOf(['raw'], 'prices', MAP), stageOf(['in'], 'out', MAP, { table })]
  t.same(results(stages, ['in 1', 'raw 2', 'in 3', 'raw 4']).slice(2), [
    'out 1: map of in1+nothing',
    'out 3: map of in3+prices-1',
  ])
})

t.test('only the stages behind a circle use what comes back', async (t) => {
  const circle = [stageOf(['in'], 'a', MAP), stageOf(['a'], 'in', MAP)]
  t.same(results([...circle, stageOf(['in'], 'out', MAP)], ['in 5']), [
    'a 5: map of in5',
    'in 5: map of a-0',
    'out 5: map of in5',
    'out 5: map of in-0',
  ])
})

t.test('the generator', async (t) => {
  const chains = Array.from({ length: 40 }, (_, seed) => drawChain(seed))
  const drawn = new Set(chains.flatMap((chain) => summaryOf(chain).split(/[,;] /)))
  const joins = ['inner join', 'left join', 'outer join']
  const kinds = ['map', 'filter', 'tumbling', 'hopping', 'session', ...joins]
  t.same([...drawn].sort(), [...kinds, ...FEATURES].sort(), 'draws every stage and shape')
  const times = chains.map(({ input }) => input.records.map(({ time }) => time))
  const sorted = times.map((its) => its.toSorted((a, b) => a - b))
  t.same(times, sorted, 'writes each input in order')
  t.same(drawChain(7), chains[7], 'gives a seed the same chain each time')
})
