// The actions of `actorlog sim`: a search through seeds, a detailed report of one run, a replay, an example.

import { writeFileSync } from 'node:fs'
import type { ClusterPlan, Plan } from '@actorlog/chaos/plan'
import { readScenario, ScenarioError } from '@actorlog/chaos/scenario'
import { scenarioLines } from '@actorlog/chaos-run'
import {
  excusedText,
  failureText,
  type Hunt,
  type HuntOptions,
  hunt,
  libraryExcusedText,
  neverFiredText,
  otherFailuresText,
  plansOf,
  type Subject,
  spanLine,
  storyLines,
  swarm,
} from '@actorlog/cluster-api/sim'
import { parseRepro, type Repro, replayOf } from '@actorlog/simulator/repro'
import { storyOf } from '@actorlog/simulator/search'
import { chosenKinds, wholeCatalogue } from '@actorlog/simulator/swarm'
import type { Warn } from '@actorlog/user-io'
import { ownCommand } from '@actorlog/user-io'
import {
  count,
  jsonLine,
  plural,
  printable,
  printableLines,
  shellWord,
} from '@actorlog/user-io/text'
import { CommandError, usageError } from '../command-error.ts'
import { Cutoff } from '../cutoff.ts'
import { exitCodes } from '../exit-codes.ts'
import { type Io, type Styles, stylesFor } from '../io.ts'
import { ProgressLine } from '../output/progress-line.ts'
import { warner } from '../output/warning.ts'
import { coverageText, neverReached } from './coverage-text.ts'
import { FIRST_LOOK } from './first-look.ts'
import { huntJson } from './hunt-json.ts'
import { huntJunit } from './hunt-junit.ts'
import { readSubject, readText } from './scenario-file.ts'
import { withScript } from './script-subject.ts'
import type { SimFlags } from './sim-flags.ts'

/** The range for `--seed random`: short enough to be retyped. */
const RANDOM_SEEDS = 1_000_000_000

/** Runs the requested simulation; resolves to the exit code. */
export async function simulate(io: Io, flags: SimFlags): Promise<number> {
  const subject = isFirstLook(flags)
    ? readScenario(FIRST_LOOK)
    : await subjectOf(flags, warner(io, flags))
  const seeds = flags.seeds ?? 1
  const found = await told(io, flags, seeds, plansFor(subject, flags, seeds), {
    name: 'swarm' in subject ? 'random clusters' : (subject.name ?? 'scenario'),
    isScenario: flags.file !== undefined && !('swarm' in subject),
  })
  if (isFirstLook(flags) && !flags.json && !flags.quiet) io.stdout.write(goOn(io))
  return exitCodeOf(found, flags)
}

/** Runs the plan of a repro again, unchanged. */
export async function replay(io: Io, flags: SimFlags, path: string): Promise<number> {
  const repro = understood(path, () => parseRepro(readText(path)))
  const found = await told(io, { ...flags, shrinks: false }, 1, [repro.plan], {
    repro,
    name: repro.plan.name,
  })
  const verdict = found.last?.verdict
  if (!flags.json && verdict !== undefined) {
    const { reproduces, sameEvents } = replayOf(repro, verdict)
    const recorded = repro.findings[0]
    const events = sameEvents
      ? 'same events as in the recorded run'
      : `events differ from the recorded run, made by actorlog ${repro.actorlog} on ${repro.node}`
    if (!flags.quiet) io.stdout.write(`  ${printable(events)}\n\n`)
    if (!reproduces && recorded !== undefined)
      warner(io, { ...flags, quiet: false })(
        `${path} no longer reproduces ${recorded.checker} (${recorded.sentence}): ` +
          'either that is fixed, or the changed events miss it; search with --seeds to be sure',
      )
  }
  return exitCodeOf(found, flags)
}

/** Prints a scenario to start from. */
export function printExample(io: Io): void {
  io.stdout.write(FIRST_LOOK)
}

async function subjectOf(
  { file, faults, workloads, timing, kafkaVersion, command, timeMs }: SimFlags,
  warn: Warn,
): Promise<Subject> {
  const chosen = { ...(timing && { timing }), ...(kafkaVersion && { kafkaVersion }) }
  if (file === undefined)
    return understood('--workloads', () =>
      swarm({
        ...(faults && { faults }),
        ...(workloads && { workloads }),
        ...chosen,
      }),
    )
  if (workloads !== undefined)
    throw usageError('--workloads chooses among random workloads, and a file names its own')
  const subject = await understoodLater(file, async () =>
    withCluster(await readSubject(file, warn), chosen),
  )
  if (command.length === 0) return subject
  return understood(file, () =>
    withScript(subject, command, timeMs === undefined ? {} : { timeMs }),
  )
}

function withCluster(
  subject: Subject,
  chosen: Pick<ClusterPlan, 'timing' | 'kafkaVersion'>,
): Subject {
  if (Object.keys(chosen).length === 0) return subject
  if ('swarm' in subject) return swarm({ ...subject.swarm, ...chosen })
  return { ...subject, cluster: { ...subject.cluster, ...chosen } }
}

function* plansFor(subject: Subject, flags: SimFlags, seeds: number): Generator<Plan> {
  const { seed, timeMs, faults, file } = flags
  const first = seed === 'random' ? String(Math.floor(Math.random() * RANDOM_SEEDS)) : seed
  const span = {
    seeds,
    ...(first === undefined ? {} : { seed: first }),
    ...(timeMs === undefined ? {} : { time: timeMs }),
  }
  const plans = plansOf(subject, span)
  const kinds = understood('--faults', () => chosenKinds(wholeCatalogue, faults))
  for (;;) {
    const next = understood(file ?? '--faults', () => plans.next())
    if (next.done === true) return
    const plan = next.value
    const isKept = (kind: string): boolean => kinds.some(({ id }) => id === kind)
    yield { ...plan, faults: plan.faults.filter(({ kind }) => isKept(kind)) }
  }
}

/** Runs the search with a progress line, and reports the result. */
async function told(
  io: Io,
  flags: SimFlags,
  seeds: number,
  plans: Iterable<Plan>,
  {
    name,
    repro,
    isScenario = false,
  }: { readonly name: string; readonly repro?: Repro; readonly isScenario?: boolean },
): Promise<Hunt> {
  const line = new ProgressLine(io.stderr)
  const begunMs = performance.now()
  const { timeoutMs, workers } = flags
  const cutoff = new Cutoff(io, timeoutMs)
  const options: HuntOptions = {
    bail: flags.bails,
    isScenario,
    folder: flags.folder,
    keepsTimeline: seeds === 1,
    signal: cutoff.signal,
    env: io.env,
    ...(flags.html === undefined ? {} : { commandOf: ({ seed }) => commandOf(flags, seed) }),
    ...(workers === undefined ? {} : { workers }),
    ...(flags.shrinks ? {} : { shrinkMsMax: 0 }),
    ...(flags.showsHashes
      ? { ended: ({ plan, hash }) => void io.stdout.write(`${plan.seed} ${hash}\n`) }
      : {}),
    searched: (progress) =>
      line.show(() => {
        const realMs = performance.now() - begunMs
        return `${spanLine({ ...progress, realMs })}  ${progress.failed} of ${count(seeds)} failed`
      }),
    shrunk: ({ replays, faults, operations }) =>
      line.show(
        () =>
          `shrinking, run ${replays}: ${plural(faults, 'fault')}, ${plural(operations, 'operation')}`,
      ),
  }
  const found = await understoodLater(flags.file ?? flags.replay ?? name, () =>
    hunt(plans, options),
  ).finally(() => {
    line.end()
    cutoff.end()
  })
  const replayed = repro && found.last && replayOf(repro, found.last.verdict)
  if (flags.json)
    io.stdout.write(jsonLine({ ...huntJson(found, flags.showsCoverage), ...replayed }))
  else (flags.showsHashes ? io.stderr : io.stdout).write(huntText(io, flags, found))
  if (flags.junit !== undefined) writeFileSync(flags.junit, huntJunit(name, found))
  if (flags.html !== undefined && found.page !== undefined) writeFileSync(flags.html, found.page)
  if (cutoff.isReached && found.runs < seeds) {
    const error = cutoff.error(`${count(found.runs)} of ${plural(seeds, 'seed')} finished`)
    // A search with --timeout is meant to end that way, and a failure has its own exit code.
    if (!cutoff.isTimedOut && found.failed === 0) throw error
    warner(io, flags)(error.message)
  }
  return found
}

/** The command that runs one seed of this search again. */
function commandOf(flags: SimFlags, seed: string): string {
  const { file, replay, timeMs, faults, workloads, timing, kafkaVersion, command } = flags
  const seeded = [
    ...(file === undefined ? [] : [file]),
    ...['--seed', seed],
    ...(timeMs === undefined ? [] : ['--time', `${timeMs}ms`]),
    ...(faults === undefined ? [] : ['--faults', faults.join()]),
    ...(workloads === undefined ? [] : ['--workloads', workloads.join()]),
    ...(timing === undefined ? [] : ['--timing', timing]),
    ...(kafkaVersion === undefined ? [] : ['--kafka-version', kafkaVersion]),
    ...(command.length === 0 ? [] : ['--', ...command]),
  ]
  const words = replay !== undefined ? ['--replay', replay] : isFirstLook(flags) ? [] : seeded
  return [ownCommand(), 'sim', ...words.map(shellWord)].join(' ')
}

/** Without a file and options, the example runs. */
function isFirstLook({
  file,
  seeds,
  seed,
  faults,
  workloads,
  timeMs,
  timing,
  kafkaVersion,
}: SimFlags): boolean {
  return [file, seeds, seed, faults, workloads, timeMs, timing, kafkaVersion].every(
    (each) => each === undefined,
  )
}

function huntText(io: Io, flags: SimFlags, found: Hunt): string {
  const styles = stylesFor(io.stdout, io.env)
  const lines: string[] = []
  const { last, failures, failed } = found
  if (last !== undefined && last.timeline.length > 0 && !flags.quiet) {
    const { plan, counts } = last.verdict
    const timing = plan.cluster.timing === undefined ? '' : `, timing ${plan.cluster.timing}`
    const version = plan.cluster.kafkaVersion ? `, Kafka ${plan.cluster.kafkaVersion}` : ''
    const size = `${plural(plan.cluster.brokers, 'broker')}${timing}${version}, ${plural(plan.faults.length, 'fault')}`
    lines.push(`${styles.bold(printable(plan.name))}  ${size}, seed ${printable(plan.seed)}`, '')
    if (failed === 0 || flags.traces) {
      const { timeline } = last
      const entries = flags.traces
        ? timeline.toSorted((a, b) => a.atUs - b.atUs)
        : storyOf(timeline)
      lines.push(...storyLines(entries).map(printable), '')
    }
    const { traffic } = last.verdict.application ?? {}
    if (traffic !== undefined)
      lines.push(
        `the application sent ${plural(traffic.sent, 'record')}, had ${count(traffic.acknowledged)} acknowledged, fetched ${count(traffic.fetched)}, and made ${plural(traffic.commits, 'commit')}`,
      )
    const acknowledged = counts.acknowledged + (traffic?.acknowledged ?? 0)
    const done =
      acknowledged > 0
        ? `${plural(acknowledged, 'record')} acknowledged`
        : `${plural(counts.ok + (traffic?.fetched ?? 0), 'operation')} done`
    if (failed === 0 && found.inconclusive.length === 0)
      lines.push(`${done}, and every guarantee was kept`)
  }
  if (!flags.quiet) lines.push(...found.notes.map(printable))
  for (const failure of failures) lines.push(printableLines(failureText(failure)), '')
  const others = otherFailuresText(found)
  if (others !== undefined) lines.push(printable(others), '')
  lines.push(`${spanLine(found)}  ${verdictOf(found, styles)}`)
  lines.push(...found.inconclusive.map((reason) => styles.yellow(printable(reason))))
  lines.push(...scenarioLines(found.scenario).map(printable))
  for (const excused of [excusedText(found), libraryExcusedText(found)])
    if (excused !== undefined) lines.push(styles.dim(excused))
  const never =
    flags.showsCoverage || found.inconclusive.length > 0 ? undefined : neverFiredText(found)
  if (never !== undefined) lines.push(styles.yellow(never))
  if (flags.showsCoverage) lines.push('', ...coverageText(found.coverage))
  return `\n${lines.map((line) => (line === '' ? '' : `  ${line}`)).join('\n')}\n\n`
}

function verdictOf({ runs, failed, inconclusive }: Hunt, styles: Styles): string {
  if (runs === 0) return styles.yellow('no run finished')
  if (inconclusive.length > 0) return styles.yellow('inconclusive')
  return failed === 0 ? styles.green('passed') : styles.red(`${count(failed)} failed`)
}

function goOn(io: Io): string {
  const { dim } = stylesFor(io.stdout, io.env)
  return `  ${dim('next:')}  actorlog sim --seeds 100
             random clusters, workloads and faults
         actorlog sim --example > bad-day.yaml
             save this scenario, to edit it
         actorlog sim bad-day.yaml --seeds 100
             run it with 100 seeds

`
}

function exitCodeOf(found: Hunt, flags: SimFlags): number {
  if (found.failed > 0) return exitCodes.foundWanting
  if (found.runs === 0) return exitCodes.unreachable
  if (found.inconclusive.length > 0) return exitCodes.partly
  const isWhole = !flags.showsCoverage || neverReached(found.coverage).length === 0
  return isWhole ? exitCodes.done : exitCodes.partly
}

/** Errors in a user's file are reported with its name. */
function understood<T>(file: string, read: () => T): T {
  try {
    return read()
  } catch (error) {
    throw asCommandError(file, error)
  }
}

async function understoodLater<T>(file: string, read: () => Promise<T>): Promise<T> {
  return await read().catch((error: unknown) => {
    throw asCommandError(file, error)
  })
}

function asCommandError(file: string, error: unknown): unknown {
  if (!(error instanceof ScenarioError)) return error
  return new CommandError(`${file}: ${error.message}`, {
    code: error.code,
    exitCode: exitCodes.usage,
    tries: ['actorlog sim --example'],
    cause: error,
  })
}
