// Runs one generated chain, and compares every result of every stage with the model.
import { messageOf } from '@actorlog/runtime/actors'
import { type Chain, isCircle } from './chain.ts'
import type { Declared } from './definitions.ts'
import { linesOf, summaryOf } from './describe-chain.ts'
import { resultsOf } from './model.ts'
import {
  type ChainRun,
  isCircleRefusal,
  isUnnamedWriter,
  runChain,
  type Written,
} from './run-chain.ts'

/** Of each kind of difference. */
const SHOWN_MAX = 12

/** One chain, with or without its `filledBy`. */
export interface ChainTask {
  readonly chain: Chain
  readonly isDeclared: boolean
}

/** The verdict on one chain. */
export interface JudgedChain {
  readonly verdict: 'equal' | 'failed'
  /** What is wrong, in words. */
  readonly faults: readonly string[]
  readonly line: string
  readonly details: readonly string[]
}

interface Comparison extends ChainRun {
  readonly due: readonly Written[]
  readonly missing: readonly Written[]
  readonly extra: readonly Written[]
}

/**
 * A declared circle runs twice. With every writer named it must be refused, before any wrong result. With `noWaitFor`
 * for the name that closes it, it must equal the model, since no stage of the circle uses a record that comes back.
 */
export async function judgeChain({ chain, isDeclared }: ChainTask): Promise<JudgedChain> {
  if (!isDeclared) return await judgeUndeclared(chain)
  if (!isCircle(chain.stages)) return judgeResults(chain, await compare(chain, 'all'))
  const closed = await compare(chain, 'all')
  const isRefused = closed.errors.length > 0 && closed.errors.every(isCircleRefusal)
  const faults = [...countsOf(closed, ['late', 'extra']), ...(isRefused ? [] : ['not refused'])]
  if (faults.length > 0) return judged(chain, closed, ['with the whole circle declared', ...faults])
  return judgeResults(chain, await compare(chain, 'forward'))
}

/** A stage with windows or a table must fail if another stage writes to it. Any other chain must equal the model. */
async function judgeUndeclared(chain: Chain): Promise<JudgedChain> {
  const run = await compare(chain, 'none')
  const mustFail = chain.stages.some(({ work, table, inputs }, at) => {
    const topics = work.kind === 'map' && !table ? [] : [...inputs, table?.topic]
    return run.due.some(({ topic, value }) => value.by !== at && topics.includes(topic))
  })
  if (!mustFail) return judgeResults(chain, run)
  const hasFailed = run.errors.length > 0 && run.errors.every(isUnnamedWriter)
  return judged(chain, run, hasFailed ? [] : ['no unnamed writer is reported'])
}

function judgeResults(chain: Chain, run: Comparison): JudgedChain {
  const { errors, late, missing, extra } = run
  const first = chain.stages[Math.min(...[...missing, ...extra].map(({ value }) => value.by))]
  return judged(chain, run, [
    ...errors.slice(0, 1).map((error) => `threw: ${messageOf(error)}`),
    ...countsOf(run, ['late', 'missing', 'extra']),
    ...(run.isStuck && late.length + extra.length + errors.length === 0 ? ['never finishes'] : []),
    ...(first === undefined ? [] : [`first in ${first.name}`]),
  ])
}

async function compare(chain: Chain, declared: Declared): Promise<Comparison> {
  let due: readonly Written[] = []
  const run = await runChain(chain, declared, (input) => {
    due = resultsOf(chain, input)
    return due.length
  })
  return { ...run, due, missing: without(due, run.results), extra: without(run.results, due) }
}

function countsOf(run: Comparison, kinds: readonly ('late' | 'missing' | 'extra')[]): string[] {
  return kinds.filter((it) => run[it].length > 0).map((it) => `${run[it].length} ${it}`)
}

function judged(chain: Chain, run: Comparison, faults: readonly string[]): JudgedChain {
  const verdict = faults.length === 0 ? 'equal' : 'failed'
  const outcome = [`${run.due.length} results`, ...faults].join(', ')
  const seconds = Math.round(run.virtualMs / 1000)
  const shown = (kind: 'missing' | 'extra'): string[] =>
    [...run[kind]]
      .sort((a, b) => a.value.by - b.value.by || a.value.ordinal - b.value.ordinal)
      .slice(0, SHOWN_MAX)
      .map((it) => `${kind} ${textOf(it)}`)
  return {
    ...{ verdict, faults },
    line: `${verdict} ${chain.seed}: ${outcome} (${summaryOf(chain)}; ${seconds} virtual s)`,
    details: [...linesOf(chain), ...run.timeline, ...shown('missing'), ...shown('extra')],
  }
}

/** Each of `others` takes away one equal record. */
function without(records: readonly Written[], others: readonly Written[]): Written[] {
  const left = new Map<string, number>()
  for (const text of others.map(textOf)) left.set(text, (left.get(text) ?? 0) + 1)
  return records.filter((record) => {
    const count = left.get(textOf(record)) ?? 0
    left.set(textOf(record), count - 1)
    return count <= 0
  })
}

function textOf({ topic, key, value }: Written): string {
  return `in ${topic} from stage ${value.by}: ${key} ${value.id} = ${value.what}`
}
