// Tells the user of inputs that seem lost, while the run waits for their time to pass.

import { plural, seconds } from '@actorlog/io-interfaces/wording'
import { findingsOf } from '../../checks/all.ts'
import { committedUnhandled } from '../../checks/committed-unhandled.ts'
import type { Pending } from '../../checks/ledger/fate.ts'
import { type Fate, ledgerOf } from '../../checks/ledger/ledger.ts'
import { allowanceOf } from '../../checks/ledger/silence.ts'
import { outputMissing } from '../../checks/output-missing.ts'
import { requestLost } from '../../checks/request-lost.ts'
import { sendAbandoned } from '../../checks/send-abandoned.ts'
import type { ApplicationEvidence } from '../../facts/evidence.ts'
import { withInferredExpectations } from '../../facts/infer.ts'
import { firstOf } from '../../facts/story.ts'
import { storyLines } from '../../report/report-text.ts'

/** An output that is merely on its way, or in a store that is read late, has come by then. */
const USUAL_DELAY_MS = 2_000

type Timed = Extract<Pending, { readonly leftMs: number }>

/** The inputs of one hop that only time keeps from being lost. */
interface Suspicion {
  readonly to: string
  readonly names: readonly string[]
  readonly leftMs: number
  /** The option or the field that sets their time. */
  readonly setting: string
}

/** The suspicions of one run. */
export class Suspicions {
  readonly #tell: (text: string) => void
  /** By output, the inputs that have been named. */
  readonly #told = new Map<string, readonly string[]>()
  #stages: readonly ApplicationEvidence[] = []

  constructor(tell: (text: string) => void) {
    this.#tell = tell
  }

  /** Takes a look at each application. A suspicion is told once, and again if it turns out to be wrong. */
  update(stages: readonly ApplicationEvidence[]): void {
    if (stages.length === 0) return
    this.#stages = stages.map(withInferredExpectations)
    for (const [to, names] of this.#told) {
      if (this.#stages.some((each) => lacksAny(each, to, names))) continue
      this.#told.delete(to)
      this.#tell(`the inputs that seemed lost have reached ${to}`)
    }
    for (const suspicion of this.#stages.flatMap(suspicionsOf)) {
      if (!this.#told.has(suspicion.to)) this.#tell(suspicionText(suspicion))
      this.#told.set(suspicion.to, suspicion.names)
    }
  }

  /** For the report of an interrupted run: each suspicion, and the findings that it would have become. */
  get lines(): string[] {
    return this.#stages.flatMap((evidence) => {
      const suspicions = suspicionsOf(evidence)
      if (suspicions.length === 0) return []
      const { plan } = evidence
      const expect = (plan.expect ?? []).map((each) => ({ ...each, within: 0 }))
      const over = { ...plan, expect, healing: { ...plan.healing, withinMs: 0 } }
      const checks = [sendAbandoned, outputMissing, committedUnhandled, requestLost]
      const stories = findingsOf({ ...evidence, plan: over }, {}, checks)
        .filter(({ severity }) => severity === 'violation')
        .flatMap(({ remedy, ...finding }) => [
          ...storyLines(finding),
          ...(remedy ? [`remedy, if it is lost: ${remedy}`] : []),
        ])
      return [...suspicions.map(suspicionText), ...stories.map((line) => `  ${line}`)]
    })
  }
}

function suspicionText({ to, names, leftMs, setting }: Suspicion): string {
  const [seem, are] = names[1] ? ['seem', 'they are'] : ['seems', 'it is']
  return `${plural(names.length, 'input')} ${seem} lost on the way to ${to} (${firstOf(names)}); ${are} lost after ${seconds(leftMs)} more without any output (${setting})`
}

/** Each hop with the names of its inputs. */
function hopsOf(evidence: ApplicationEvidence): {
  readonly to: string
  readonly within?: number | undefined
  readonly rows: readonly (readonly [name: string, fate: Fate<unknown>])[]
}[] {
  const { records, requests } = ledgerOf(evidence)
  return [
    ...records.map(({ comparison: { targets, expectation }, rows }) => ({
      ...{ to: targets.join(' or '), within: expectation.within },
      rows: rows.flatMap((row) => {
        const input = 'cause' in row ? row.input.inputs.at(-1) : undefined
        return input ? [[input.label ?? input.record.label, row] as const] : []
      }),
    })),
    ...requests.map(({ comparison: { targets }, rows }) => ({
      to: targets.join(' or '),
      rows: rows.flatMap((row) => ('cause' in row ? [[row.input.request.id, row] as const] : [])),
    })),
  ]
}

function lacksAny(evidence: ApplicationEvidence, to: string, names: readonly string[]): boolean {
  const named = new Set(names)
  return hopsOf(evidence).some((hop) => hop.to === to && hop.rows.some(([it]) => named.has(it)))
}

/** After healing, each input that lacks its output keeps the run waiting, whether it has met a fault or not. */
function suspicionsOf(evidence: ApplicationEvidence): Suspicion[] {
  const isHealed = evidence.history.events.some(({ type }) => type === 'healed')
  return hopsOf(evidence).flatMap(({ to, within, rows }) => {
    const { ms, field } = allowanceOf(evidence, within)
    const isShown = (fate: Fate<unknown>): fate is Timed =>
      'leftMs' in fate &&
      (fate.cause === 'suspected' || (isHealed && fate.leftMs <= ms - USUAL_DELAY_MS))
    const own = rows.flatMap(([name, fate]) => (isShown(fate) ? { name, ms: fate.leftMs } : []))
    if (own.length === 0) return []
    const leftMs = own.reduce((least, each) => Math.min(least, each.ms), Infinity)
    const setting = field === 'within' ? 'within of its entry in expect' : '--within'
    return { to, names: own.map(({ name }) => name), leftMs, setting }
  })
}
