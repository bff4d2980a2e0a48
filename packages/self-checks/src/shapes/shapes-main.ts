// The judge of `chaos run`: the standard battery against shapes of a model service, in virtual time.

import { randomInt } from 'node:crypto'
import { availableParallelism } from 'node:os'
import { parseArgs } from 'node:util'
import { BATTERY_STEPS } from '@actorlog/chaos-run'
import { changedFormsOf } from './changed-forms.ts'
import type { JudgedShape, ShapeTask } from './judge-shape.ts'
import { libraryShapeOf } from './library-shapes.ts'
import { otherSpeedsOf } from './other-speeds.ts'
import { pathShapeOf } from './path-shapes.ts'
import { remedied } from './remedied.ts'
import { pickerOf, shapeOf, shapeOfText } from './shape.ts'
import { shapePool } from './shape-pool.ts'
import { tableShapeOf } from './table-shapes.ts'

const USAGE = `npm run shapes -- [--count N] [--from SEED] [--jobs N] [--all]
  prints a line for each wrong verdict, or with --all for each shape; the shapes of even seeds are sound
npm run shapes -- --show SEED
  prints the events and the report of one run
With both, --shape 'input=http bug=early' replaces the shape of the seed, and --step NAME runs only that step.
With --quick, only the quick steps run, so a false pass is a bug that they miss.
Two of each four seeds have SQL tables; with --tables all or --tables none, all of them or none have.
Four of each twelve have several paths, long batches or slow starts; --paths takes all or none too.
Two of each twenty are built on actorlog/actors, and run in one form and at one speed; --library takes all or none too.
Each shape runs again with other names, and with other forms of its dead letters; --forms none leaves that out.
It also runs again at other speeds; --speeds none leaves that out, and --speeds step tries one step at each speed.
A shape with a bug runs again with its remedy.`

const [text, flag] = [{ type: 'string' }, { type: 'boolean' }] as const
const { values } = parseArgs({
  options: {
    count: text,
    from: text,
    jobs: text,
    show: text,
    shape: text,
    step: text,
    tables: text,
    paths: text,
    library: text,
    forms: text,
    speeds: text,
    all: flag,
    quick: flag,
    help: flag,
  },
})
const isShown = values.show !== undefined
const step = BATTERY_STEPS.find((each) => each === values.step)
const battery = values.quick ? 'quick' : 'whole'
const first = Number(values.show ?? values.from ?? randomInt(1_000_000_000))
const count = Number(values.count ?? (isShown ? 1 : 200))
const jobs = Math.min(count, Number(values.jobs ?? availableParallelism()))
const isKnown =
  step === values.step &&
  [values.tables, values.paths, values.library, values.forms].every((each) =>
    [undefined, 'all', 'none'].includes(each),
  ) &&
  [undefined, 'all', 'none', 'step'].includes(values.speeds)
const isValid = [first, count, jobs].every(Number.isInteger) && jobs > 0 && isKnown

if (values.help || !isValid) {
  console.log(USAGE)
  process.exitCode = values.help ? 0 : 2
} else {
  const pool = shapePool(jobs)
  const judge = async (seed: number): Promise<boolean[]> => {
    const hasTables = values.tables === undefined ? seed % 4 >= 2 : values.tables === 'all'
    const hasPaths = values.paths === undefined ? seed % 12 >= 8 : values.paths === 'all'
    const hasLibrary = values.library === undefined ? seed % 20 >= 18 : values.library === 'all'
    const drawn = hasLibrary
      ? libraryShapeOf(seed)
      : hasPaths
        ? pathShapeOf(seed, hasTables)
        : (hasTables ? tableShapeOf : shapeOf)(seed)
    const shape = values.shape === undefined ? drawn : shapeOfText(values.shape)
    const verdicts: boolean[] = []
    const judged = (task: Omit<ShapeTask, 'seed'>): Promise<JudgedShape> =>
      pool.run({ seed, step, battery, ...task })
    const enter = ({ mistake, line, details }: JudgedShape): void => {
      if (isShown) console.log(details.join('\n'))
      if (mistake || isShown || values.all)
        console.log(`${mistake ? `WRONG (${mistake})` : 'ok'} ${line}`)
      verdicts.push(mistake === undefined)
    }
    const own = await judged({ shape })
    enter(own)
    if (isShown) return verdicts
    const violations = own.report?.findings.filter((it) => it.severity === 'violation') ?? []
    const found = BATTERY_STEPS.find((each) => each === violations[0]?.step)
    if (violations[0] && shape.bug !== 'none') {
      const mended = await judged({ shape: remedied(shape, violations), step: found ?? step })
      const isCured = mended.mistake === undefined && mended.report?.verdict === 'passed'
      enter({ ...mended, mistake: isCured ? undefined : `no cure: ${violations[0].remedy}` })
    }
    if (shape.library !== 'none') return verdicts
    for (const each of values.forms === 'none' ? [] : changedFormsOf(shape, seed))
      enter(await judged({ shape: each }))
    const tried = BATTERY_STEPS.filter((each) =>
      own.report?.trials.some((it) => it.step === each && it.state === 'done'),
    )
    // A bug that these steps miss at its own speed has been reported above.
    const isMissed = shape.bug !== 'none' && own.report?.verdict === 'passed'
    const speeds = values.speeds === 'none' || isMissed ? [] : otherSpeedsOf(shape)
    for (const [at, each] of speeds.entries()) {
      const task = { shape: each, mayNeedTime: true }
      if (values.speeds === 'step' && !found) {
        enter(await judged({ ...task, step: pickerOf(seed)(`step ${at}`, tried[0], ...tried) }))
        continue
      }
      // The step that has found a bug mostly finds it again, which saves the other steps.
      const short = found && !step ? await judged({ ...task, step: found }) : undefined
      enter(short && short.report?.verdict !== 'passed' ? short : await judged(task))
    }
    return verdicts
  }
  const results: boolean[] = []
  let next = first
  // The queue of the pool does not keep the order of its tasks.
  const work = async (): Promise<void> => {
    while (next < first + count) results.push(...(await judge(next++)))
  }
  await Promise.all(Array.from({ length: jobs }, work))
  await pool.destroy()
  const wrong = results.filter((isTrue) => !isTrue).length
  const { user, system } = process.cpuUsage()
  const cost = `${Math.round(process.uptime())} s, ${Math.round((user + system) / 1e6)} s of CPU`
  console.log(
    `${count} shapes from ${first}, and ${results.length - count} further runs: ${results.length - wrong} true, ${wrong} wrong; ${cost}`,
  )
  process.exitCode = wrong > 0 ? 1 : 0
}
