// The judge of `chaos run`: the standard battery against shapes of a model service, in virtual time.
import { randomInt } from 'node:crypto'
import { parseArgs } from 'node:util'
import { BATTERY_STEPS, eventText, type RunEvent, reportLines } from '@actorlog/chaos/application'
import { runShape } from './run-shape.ts'
import { type Shape, shapeOf, shapeOfText, shapeText } from './shape.ts'
import { outcomeText, whyWrong } from './truth.ts'

const USAGE = `npm run shapes -- [--count N] [--from SEED] [--all]     a line for each wrong verdict, or for all
npm run shapes -- --show SEED [--shape 'input=http bug=early'] [--step NAME] [--events]`
const text = { type: 'string' } as const
const flag = { type: 'boolean' } as const
const { values } = parseArgs({
  options: {
    count: text,
    from: text,
    show: text,
    shape: text,
    step: text,
    all: flag,
    events: flag,
    help: flag,
  },
})
const step = BATTERY_STEPS.find((each) => each === values.step)
const first = Number(values.show ?? values.from ?? randomInt(1_000_000_000))
const count = Number(values.count ?? (values.show === undefined ? 200 : 1))

async function judge(seed: number, shape: Shape): Promise<boolean> {
  const told = (atMs: number, event: RunEvent): void =>
    console.log(`${(atMs / 1000).toFixed(1).padStart(6)} s  ${eventText(event)}`)
  const about = `${seed} ${shapeText(shape)}`
  try {
    const run = await runShape(shape, seed, { step, told: values.events ? told : undefined })
    const { report } = run
    const why = whyWrong(shape, run)
    if (values.show !== undefined) console.log(reportLines(report, { isBrief: false }).join('\n'))
    const said =
      report.findings.find((it) => it.severity === 'violation')?.summary ?? report.inconclusive[0]
    const verdict = `${report.verdict} in ${Math.round(report.durationMs / 1000)} s${said ? `: ${said}` : ''}`
    if (why !== undefined || values.all || values.show !== undefined)
      console.log(
        `${why === undefined ? 'ok' : `WRONG (${why})`} ${about}: ${outcomeText(run)}: ${verdict}`,
      )
    return why === undefined
  } catch (error) {
    console.log(`WRONG (error) ${about}: ${error instanceof Error ? error.stack : error}`)
    return false
  }
}

if (values.help || !Number.isInteger(first + count) || step !== values.step) {
  console.log(USAGE)
  process.exitCode = values.help ? 0 : 2
} else {
  let wrong = 0
  for (let seed = first; seed < first + count; seed++)
    if (!(await judge(seed, values.shape ? shapeOfText(values.shape) : shapeOf(seed)))) wrong += 1
  const seconds = Math.round((process.cpuUsage().user + process.cpuUsage().system) / 1e6)
  console.log(
    `${count} shapes from ${first}: ${count - wrong} true, ${wrong} wrong, in ${seconds} s of CPU`,
  )
  process.exitCode = wrong > 0 ? 1 : 0
}
