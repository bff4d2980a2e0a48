// A portable failure: at most 10 KB of JSON that reproduce the run.
import { deflateRawSync, inflateRawSync } from 'node:zlib'
import type { Plan } from '@actorlog/chaos/plan'
import { parsePlan, ScenarioError } from '@actorlog/chaos/scenario'
import type { Finding } from '@actorlog/simulator-checkers/checkers'
import { simCatalogue } from '../library/index.ts'
import type { Verdict } from '../run/verdict.ts'

/** The version of the format. */
export const REPRO_VERSION = 1
export const REPRO_BYTES_MAX = 10_240

/** The most characters in an unpacked plan. */
const PLAN_CHARACTERS_MAX = 4_000_000
const FINDINGS_KEPT = 3
const OPERATIONS_KEPT = 20
const SENTENCE_MAX = 400

/** Everything that a replay needs, and its expected result. */
export interface Repro {
  readonly version: typeof REPRO_VERSION
  /** The versions of actorlog and Node. */
  readonly actorlog: string
  readonly node: string
  readonly plan: Plan
  readonly hash: string
  readonly findings: readonly Finding[]
}

/** The parts of a verdict for a replay: the first findings, shortened. */
export function reproOf(
  { plan, hash, findings }: Verdict,
  versions: { readonly actorlog: string; readonly node: string },
): Repro {
  const kept = findings
    .slice(0, FINDINGS_KEPT)
    .map(({ explanation: _, stack: __, cause: ___, ...finding }) => ({
      ...finding,
      sentence: finding.sentence.slice(0, SENTENCE_MAX),
      operations: finding.operations.slice(0, OPERATIONS_KEPT),
    }))
  return { version: REPRO_VERSION, ...versions, hash, findings: kept, plan }
}

/** The text of the file. A plan that is too long to read is compressed. */
export function formatRepro(repro: Repro): string {
  const { plan, ...rest } = repro
  const readable = `${JSON.stringify({ ...rest, plan: written(plan) }, null, 1)}\n`
  if (sizeOf(readable) <= REPRO_BYTES_MAX) return readable
  const packed = deflateRawSync(JSON.stringify(plan), { level: 9 }).toString('base64')
  const short = `${JSON.stringify({ ...rest, packedPlan: packed }, null, 1)}\n`
  if (sizeOf(short) <= REPRO_BYTES_MAX) return short
  throw new ScenarioError('plan', 'is too long for a replay file: shrink it first')
}

/** Reads a repro; throws a `ScenarioError` that says what is wrong with it. */
export function parseRepro(text: string): Repro {
  const read = parsedJson(text)
  if (read['version'] !== REPRO_VERSION)
    throw new ScenarioError('version', `is not a replay file of version ${REPRO_VERSION}`)
  const plan = read['packedPlan'] === undefined ? read['plan'] : unpacked(read['packedPlan'])
  return {
    version: REPRO_VERSION,
    actorlog: String(read['actorlog']),
    node: String(read['node']),
    hash: String(read['hash']),
    findings: Array.isArray(read['findings']) ? (read['findings'] as Finding[]) : [],
    plan: parsePlan(withOrdinals(plan), simCatalogue),
  }
}

/** Compares a replay with the recorded run: it reproduces if it violates the same guarantee. */
export function replayOf(
  repro: Repro,
  { hash, findings }: Verdict,
): { readonly reproduces: boolean; readonly sameEvents: boolean } {
  const recorded = repro.findings[0]?.checker
  const reproduces = findings.some(({ checker }) => checker === recorded)
  return { reproduces, sameEvents: hash === repro.hash }
}

function parsedJson(text: string): Readonly<Record<string, unknown>> {
  let cause = ''
  try {
    const read: unknown = JSON.parse(text)
    if (typeof read === 'object' && read !== null) return read as Record<string, unknown>
  } catch (error) {
    if (error instanceof SyntaxError) cause = ` (${error.message})`
  }
  throw new ScenarioError(
    '',
    `is not a replay file: expected JSON with version, plan, hash and findings${cause}`,
  )
}

function unpacked(packed: unknown): unknown {
  try {
    const bytes = Buffer.from(String(packed), 'base64')
    return JSON.parse(
      inflateRawSync(bytes, { maxOutputLength: PLAN_CHARACTERS_MAX }).toString(),
    ) as unknown
  } catch {
    throw new ScenarioError('packedPlan', 'cannot be decompressed')
  }
}

/** Ordinals as ranges, `0-17,23`: one line instead of a hundred. */
function written(plan: Plan): unknown {
  const workloads = plan.workloads.map(({ only, ...rest }) =>
    only === undefined ? rest : { ...rest, only: spansOf(only) },
  )
  return { ...plan, workloads }
}

function spansOf(ordinals: readonly number[]): string {
  const spans: [from: number, to: number][] = []
  for (const ordinal of [...ordinals].sort((a, b) => a - b)) {
    const last = spans.at(-1)
    if (last !== undefined && ordinal <= last[1] + 1) last[1] = ordinal
    else spans.push([ordinal, ordinal])
  }
  return spans.map(([from, to]) => (from === to ? `${from}` : `${from}-${to}`)).join(',')
}

function withOrdinals(plan: unknown): unknown {
  const { workloads } = (plan ?? {}) as { workloads?: unknown }
  if (!Array.isArray(workloads)) return plan
  const read = workloads.map((workload: { only?: unknown }) =>
    typeof workload?.only === 'string'
      ? { ...workload, only: ordinalsOf(workload.only) }
      : workload,
  )
  return { ...(plan as object), workloads: read }
}

function ordinalsOf(spans: string): readonly number[] {
  if (spans === '') return []
  return spans.split(',').flatMap((span) => {
    const [from, to = from] = span.split('-').map(Number)
    if (from === undefined || to === undefined || !(to - from >= 0 && to - from < 1e6))
      throw new ScenarioError('plan.workloads', `'${span}' is not a range of operations`)
    return Array.from({ length: to - from + 1 }, (_, at) => from + at)
  })
}

function sizeOf(text: string): number {
  return Buffer.byteLength(text)
}
