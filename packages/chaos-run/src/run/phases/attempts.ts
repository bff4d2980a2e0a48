// How often the faults of a moment are performed, and for which path: until each has met the danger of their step.
import { inputTopicsOf, type Path } from '../../facts/coverage.ts'
import { isOfService } from '../runner/applications.ts'
import type { ApplicationRunner } from '../runner/runner.ts'
import { type Battery, STEPS } from '../steps/battery.ts'
import { rowOf } from '../steps/coverage-table.ts'
import type { Run } from './run.ts'

/** The further attempts for a path that has not met the danger. */
const REPEATS_MAX = 2
/** For the records of the other topics to be finished; and until they are fed again, which a join may need. */
const ALONE_MS = { drain: 2_000, max: 12_000 }

type PlannedMoment = Battery['moments'][number]

/** The path that one attempt is aimed at. */
export interface Target {
  readonly runner: ApplicationRunner
  readonly path: Path
  /** Only the input of the path is fed. */
  readonly isAlone: boolean
  /** Of a further attempt: whether the path has met the danger by now. */
  isMet?(): boolean
}

/** One performance of a moment's faults. */
interface Attempt {
  readonly target: Target | undefined
  /** Which attempt at its target it is, counted from 1. */
  readonly tries: number
  /** Asks for a further attempt at the same target. */
  repeat(): void
}

/** The attempts of a moment, each computed after the one before it. */
export function* attemptsOf(run: Run, moment: PlannedMoment): Generator<Attempt> {
  for (const target of targetsOf(run, moment))
    for (let [tries, last] = [1, 1]; tries <= last; tries++)
      yield { target, tries, repeat: () => void last++ }
}

/** Has the patterns of the step arranged. The result ends the attempt, and says whether it has missed a pattern. */
export function wantPatterns(
  run: Run,
  { step, input, atMs, applications }: PlannedMoment,
  target: Target | undefined,
  tries: number,
): () => boolean {
  const { patterns = [] } = STEPS.find(({ name }) => name === step) ?? {}
  const hasBatch = input === undefined || input.isRefused || input.isFirstOfBatch
  // A further attempt is for the danger of its path alone.
  const hasPatterns = hasBatch && target?.isMet === undefined
  const topic = target?.isAlone ? target.path.from : undefined
  const ends = run.applications.runners
    .filter((each) => applications.includes(each.name) && (target?.runner ?? each) === each)
    .map((each) => each.patterns.begin(atMs, hasPatterns ? patterns : [], topic, tries))
  return () => ends.map((end) => end()).includes(true)
}

/** Undefined stands for the faults as they were planned. */
export function* targetsOf(run: Run, moment: PlannedMoment): Generator<Target | undefined> {
  const step = STEPS.find(({ name }) => name === moment.step)
  // Errors of requests and faults of services go on by themselves until they have met their request or call.
  const isRepeatable = moment.faults.every(
    (it) => 'kind' in it && it.kind !== 'request-errors' && !isOfService(it),
  )
  if (step === undefined || !isRepeatable) return yield undefined
  const runners = run.applications.runners.filter(({ name }) => moment.applications.includes(name))
  const isPerInput = step.danger.isPerInput === true && moment.input?.call === undefined
  const all = runners.flatMap((runner) => {
    const paths = run.paths.get(runner) ?? []
    const fed = inputTopicsOf(paths).filter((topic) => runner.feeds.topics.includes(topic))
    return paths.map((path) => {
      const isAlone = isPerInput && fed.length > 1 && fed.includes(path.from)
      return { runner, path, isAlone }
    })
  })
  const inTurn = all
    .filter(({ isAlone, path }) => isAlone && step.danger.appliesTo(path))
    .filter((each, at, some) => some.findIndex((it) => it.path.from === each.path.from) === at)
  // Topics of one partition each give a fetch with several partitions only together.
  const isSingle = ({ runner, path }: Target): boolean =>
    runner.feeds.partitionCountOf(path.from) === 1
  const needsAllTopics =
    (step.patterns?.includes('partitions') && inTurn.every(isSingle)) ||
    (step.patterns?.includes('topics') && runners.some((it) => it.arranged.hasSharedGroup))
  if (!inTurn[0] || needsAllTopics) yield undefined
  yield* inTurn
  const last = run.battery?.moments.findLast(
    (it) => it.step === moment.step && `${it.applications}` === `${moment.applications}`,
  )
  const isUnmet = ({ runner, path }: Target): boolean => {
    const paths = run.paths.get(runner) ?? []
    const cell = rowOf(step, paths, runner.context.history)[paths.indexOf(path)]
    // A further attempt would wait as long for the application to catch up.
    return cell?.state === 'unmet' && cell.backlog === undefined
  }
  for (const target of last === moment ? all : [])
    for (let repeats = 0; repeats < REPEATS_MAX && isUnmet(target); repeats++)
      yield { ...target, isMet: () => !isUnmet(target) }
}

/** Aims the feeds and the windows at a path, until the result is called. */
export async function aimAt(
  { runner, path, isAlone }: Target,
  signal: AbortSignal,
): Promise<() => void> {
  const { feeds, windows, context } = runner
  windows.path = path
  if (isAlone) {
    feeds.feedOnly(path.from)
    const isDrained = (): boolean =>
      !feeds.isWriting &&
      feeds.partitions.every((it) => it.reads.topic === path.from || it.done >= it.endOffset)
    await context.waits.until(isDrained, runner.applications.times.workMs(ALONE_MS.drain), signal)
  }
  const end = (): void => {
    windows.path = undefined
    feeds.feedOnly(undefined)
  }
  const cancel = context.world.later(ALONE_MS.max, end)
  return () => {
    cancel()
    end()
  }
}
