// What there is to judge of each application, once all have been stopped.

import { whyUnconnected } from '../../checks/unjudgeable.ts'
import { servesOnly } from '../../facts/accepted.ts'
import type { ApplicationEvidence } from '../../facts/evidence.ts'
import { stillUnchecked, unfollowedOf, whyOutputsUnchecked } from '../../facts/outputs.ts'
import { FILE_STEP } from '../../facts/policy.ts'
import { answerableFor } from '../../facts/row-exposure.ts'
import { hasCommands, stagesOf, wayOrder } from '../../facts/stages.ts'
import { unreadStores } from '../../facts/tables.ts'
import { hasUnproxiedDatabase } from '../setup/battery-plan.ts'
import { checksOnlyFiles } from '../setup/proxied-commands.ts'
import { coverageOf } from '../steps/coverage-table.ts'
import { whyUnproxied } from '../steps/needs.ts'
import { batteryTrials, fileTrials, outcomesOf, whyEnded } from './fault-outcomes.ts'
import { seenOf } from './planning.ts'
import type { Run } from './run.ts'
import { hasFinished } from './waiting.ts'

export async function gather(
  run: Run,
  wholes: readonly ApplicationEvidence[],
  unhealthy: string | undefined,
): Promise<void> {
  const { world, applications, battery } = run
  const { stages, unrouted } = stagesOf(wholes)
  const { requests, policy, context } = run.runner
  const { runners, exit } = applications
  const { earlyEnd } = run.machine
  const isAtWork = earlyEnd?.type !== 'unjudgeable' && earlyEnd?.type !== 'planned'
  const hasWorked = isAtWork && exit?.isFailure !== true && !world.signal.aborted
  const isFinished = hasWorked && stages.every(hasFinished)
  const checked = stages.findLast(hasCommands)
  const commands = hasWorked && checked ? await world.runCommands?.(checked, isFinished) : undefined
  const ended = whyEnded(earlyEnd, exit?.text, policy, run.plan)
  const unproxied = whyUnproxied(checksOnlyFiles(run.plan, world.variables))
  const ofFile = [
    ...fileTrials(outcomesOf(run.file ? [run.file] : [], false), ended),
    ...(run.file && !battery && hasUnproxiedDatabase(run.plan)
      ? [{ step: FILE_STEP, name: 'cut-service', state: 'inapplicable', ...unproxied } as const]
      : []),
  ]
  const faults = outcomesOf(run.schedules, battery !== undefined)
  const trials = runners.map((runner) => [
    ...(battery ? batteryTrials(battery, battery.schedule, runner, ended) : []),
    ...ofFile,
  ])
  const added = run.totals.flatMap(({ account }) => account ?? [])
  const seen = seenOf(
    runners,
    added[0] ? stages.map((each) => ({ ...each, totals: added })) : stages,
  )
  const owesFaults = policy.followsApplication && (policy.hasTrials || run.plan.faults.length > 0)
  const coverage = runners.flatMap((runner, at) => {
    // The logs of an interrupted run are not read.
    const paths = (world.signal.aborted ? run.paths.get(runner) : seen[at]?.paths) ?? []
    const cells = coverageOf(paths, trials[at] ?? [], runner.context.history)
    return cells.map((each) => ({ application: runner.name, ...each }))
  })
  const review = isAtWork && !world.signal.aborted ? await world.tables?.review(wholes) : undefined
  const unread = run.totals.flatMap(({ table, account }) => {
    const row = account?.rows.find((it) => 'problem' in it && it.cause === 'command')
    const reason = row && 'problem' in row ? row.problem : undefined
    if (!table || !reason || review?.problems.includes(reason)) return []
    return { output: `table ${table.name}`, reason, excuses: table.excuses ?? [] }
  })
  const broken = isAtWork ? [] : wholes.slice(0, 1).flatMap(unreadStores)
  const problems = [
    ...(review?.problems ?? []),
    ...unread.map(({ reason }) => reason),
    ...broken.map(({ output, reason }) => `${output} is not checked: ${reason}`),
  ]
  const unchecked = stillUnchecked(
    [...(run.shown?.found?.unchecked ?? []), ...(review?.unchecked ?? []), ...unread, ...broken],
    seen,
  )
  // Such a run cannot pass. Its own reason, such as a late start, is also why no output was followed.
  const isUntested =
    owesFaults && earlyEnd?.type !== 'planned' && !coverage.some(({ state }) => state === 'met')
  const uncheckedOutputs = isUntested ? [] : whyOutputsUnchecked(run.plan, seen)
  const obstacles = unchecked.length + uncheckedOutputs.length
  const harness = {
    faults,
    coverage: owesFaults ? coverage : undefined,
    unjudgeable:
      (earlyEnd?.type === 'unjudgeable' && earlyEnd.reasons) ||
      (isAtWork && servesOnly(context.history)
        ? undefined
        : whyUnconnected(context.history, policy)),
    inconclusive: [
      ...(unhealthy ? [unhealthy] : []),
      ...runners.flatMap(({ feeds }) => feeds.problems),
      ...requests.problems,
      ...(commands?.inconclusive ?? []),
      ...(isAtWork ? unrouted : []),
    ],
    foreseen: earlyEnd?.type === 'planned' ? earlyEnd.doubts : undefined,
    isPlanOnly: earlyEnd?.type === 'planned' && earlyEnd.doubts.length + obstacles === 0,
    uncheckedOutputs,
    runPlan: run.runPlan,
    unfollowed: [
      ...unfollowedOf(run.plan, seen),
      ...unchecked.map(({ output, reason }) => ({ output, reason })),
      ...(review?.gaps ?? []),
    ],
    isCutShort: earlyEnd?.type === 'decided',
    skipsCommands: !isFinished && world.runCommands !== undefined && checked !== undefined,
  }
  // A total that is wrong after a fault of the cluster is put down to its writer, or else to the last on the way.
  const last = wayOrder(run.plan, runners, (each) => each.context.history)
    .flat()
    .at(-1)?.name
  const accounts = run.totals.flatMap(({ account }, at) =>
    account ? { account, writer: run.plan.totals?.[at]?.writer ?? last } : [],
  )
  const writerOf = (store: string, column = ''): string | undefined => {
    const { columnWriters, writer } = run.plan.stores?.find(({ name }) => name === store) ?? {}
    return columnWriters?.[column] ?? writer ?? last
  }
  const answerable = review?.columns?.map((column) => {
    const writer = writerOf(column.store, column.column)
    return answerableFor(column, stages[runners.findIndex(({ name }) => name === writer)], stages)
  })
  run.judged = runners.flatMap((runner, at) => {
    const [evidence, application] = [stages[at], runner.name]
    const own = {
      windows: runner.windows.tried,
      errors: runner.faults.errors.report,
      trials: trials[at] ?? [],
      findings: (evidence === checked && commands?.findings) || [],
      tables: world.tables && {
        ...{ unchecked, problems, remarks: review?.remarks ?? [], isOverdue: run.overdueRows > 0 },
        lost: (review?.lost ?? []).filter(({ store }) => writerOf(store) === application),
        optionFor: (names: readonly string[]) => world.tables?.optionFor(names) ?? '',
        columns: review?.columns?.filter((_, n) => answerable?.[n] === evidence),
      },
    }
    const totals = accounts.map(({ account, writer }) => ({
      ...account,
      rows: account.rows.filter(
        (it) =>
          ((it.fate === 'lost' && it.application) || writer) === application &&
          !('problem' in it && review?.problems.includes(it.problem)),
      ),
    }))
    if (evidence === undefined) return []
    return { application, evidence: { ...evidence, totals }, harness: { ...harness, ...own } }
  })
}
