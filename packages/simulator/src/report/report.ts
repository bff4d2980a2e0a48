// A report of a run: one HTML file that works offline, and shows what broke, when, under which faults, and how to
// reproduce it.
import { faultKind } from '@actorlog/chaos'
import type { Fired, TimelineEntry, Verdict } from '../run/verdict.ts'
import { html, Markup } from './html.ts'
import { SCRIPT, STYLE } from './page-parts.ts'
import { promiseOf } from './promise.ts'
import { timelineOf, timeText } from './timeline.ts'

/** The data for a report. */
export interface ReportParts {
  readonly verdict: Verdict
  readonly timeline: readonly TimelineEntry[]
  /** The command that reproduces the run. */
  readonly replay: string
  /** Why a run without findings proves nothing. */
  readonly inconclusive?: readonly string[]
  /** The size of the plan before it was shrunk. */
  readonly before?: {
    readonly faults: number
    readonly operations: number
    readonly replays: number
  }
}

/** The limit on timeline entries listed as text. */
const LISTED_MAX = 2_000

/** The report as HTML. */
export function buildReport(parts: ReportParts): string {
  const { verdict, inconclusive = [] } = parts
  const title = `${verdict.plan.name}: ${inconclusive.length > 0 ? 'inconclusive' : outcomeOf(verdict)}`
  return html`<!doctype html>
<html lang="en"><head><meta charset="utf-8"><title>${title}</title>
<meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'; script-src 'unsafe-inline'">
<meta name="viewport" content="width=device-width"><style>${new Markup(STYLE)}</style></head><body>
<h1 class="${verdict.findings.length + inconclusive.length === 0 ? 'good' : 'bad'}">${title}</h1>
${inconclusive.map((reason) => html`<p>${reason}</p>`)}${findingsOf(verdict)}${replayOf(parts)}
<h2>Timeline</h2>${picture(parts)}
<p id="what">Hover over a mark for details. Scroll to zoom, double-click to reset.</p>${linesOf(parts.timeline)}
${faultsOf(verdict)}${countsOf(verdict)}${placesOf(verdict)}
<h2>Plan</h2><details><summary>as JSON</summary><pre>${JSON.stringify(verdict.plan, null, 1)}</pre></details>
<script>${new Markup(SCRIPT)}</script></body></html>
`.text
}

function picture({ timeline, verdict }: ReportParts): Markup {
  const { fired, findings, counts } = verdict
  const { virtualMs } = counts
  return (
    timelineOf({ entries: timeline, fired, findings, virtualMs }) ??
    html`<p>The timeline is empty.</p>`
  )
}

function outcomeOf({ findings }: Verdict): string {
  if (findings.length === 0) return 'no promise was broken'
  return findings.length === 1 ? 'a promise was broken' : `${findings.length} broken promises`
}

function findingsOf({ findings }: Verdict): Markup {
  if (findings.length === 0) return new Markup('')
  return html`<ol>${findings.map(({ checker, sentence, atUs, explanation, stack }, at) => {
    const lines = explanation ?? stack?.map((call) => `at ${call}`)
    const isFirst = findings.findIndex((each) => each.checker === checker) === at
    const promise = html`<br><span class="dim">Promise: ${promiseOf(checker)}.</span>`
    return html`<li><b>${checker}</b> ${sentence} <span class="dim">seen at ${timeText(atUs)}</span>${isFirst ? promise : undefined}${lines && html`<pre>${lines.join('\n')}</pre>`}</li>`
  })}</ol>`
}

function replayOf({ verdict, replay, before }: ReportParts): Markup {
  // The requests of an application are not counted as operations.
  const operations = before?.operations
    ? ` and from ${before.operations} to ${verdict.counts.operations} operations`
    : ''
  const shrunk =
    before === undefined || before.replays === 0
      ? new Markup('')
      : html` Shrunk from ${before.faults} to ${verdict.plan.faults.length} faults${operations} in ${before.replays} runs.`
  return html`<p>Seed <b>${verdict.plan.seed}</b>, event hash <code>${verdict.hash}</code>.${shrunk} To replay it:</p><pre>${replay}</pre>`
}

function faultsOf({ fired, plan }: Verdict): Markup {
  if (plan.faults.length === 0) return html`<h2>Faults</h2><p>None were planned.</p>`
  const acted = new Map(fired.map((each) => [each.fault, each]))
  const rows = plan.faults.map((fault) => {
    const it = acted.get(fault.id)
    const healed = it?.healedAtUs === undefined ? '' : timeText(it.healedAtUs)
    const where = firstActs(it?.places ?? [])
      .map(({ where, atUs }) => `${where} at ${timeText(atUs)}`)
      .join('; ')
    return html`<tr class="${(it?.count ?? 0) === 0 ? 'never' : ''}"><td>${fault.id}</td><td>${fault.kind} ${faultKind(fault.kind)?.name}</td><td>${JSON.stringify(fault.target)}</td><td>${JSON.stringify(fault.when)}</td><td>${it?.count ?? 0}</td><td>${where}</td><td>${healed}</td></tr>`
  })
  return html`<h2>Faults</h2><table><thead><tr><th>Id</th><th>Kind</th><th>Target</th><th>When</th><th>Triggered</th><th>Where</th><th>Healed</th></tr></thead><tbody>${rows}</tbody></table>`
}

/** The first act at each place. */
function firstActs(places: Fired['places']): Fired['places'] {
  return places.filter(({ where }, at) => places.findIndex((each) => each.where === where) === at)
}

function countsOf({ counts, application }: Verdict): Markup {
  const { events, virtualMs, operations } = counts
  const isOnlyApplication = application !== undefined && operations === 0
  const shown = isOnlyApplication ? { events, virtualMs, ...application.traffic } : counts
  const rows = Object.entries(shown).map(
    ([name, count]) => html`<tr><td>${name}</td><td>${count}</td></tr>`,
  )
  return html`<h2>Counts</h2><table><tbody>${rows}</tbody></table>`
}

function placesOf({ places }: Verdict): Markup {
  const rows = Object.entries(places).map(
    ([place, count]) =>
      html`<tr class="${count === 0 ? 'never' : ''}"><td>${place}</td><td>${count}</td></tr>`,
  )
  if (rows.length === 0) return new Markup('')
  return html`<h2>Code coverage</h2><details><summary>${rows.length} marked places</summary><table><tbody>${rows}</tbody></table></details>`
}

function linesOf(timeline: readonly TimelineEntry[]): Markup {
  if (timeline.length === 0) return new Markup('')
  const lines = timeline
    .toSorted((a, b) => a.atUs - b.atUs)
    .slice(0, LISTED_MAX)
    .map(({ atUs, lane, what }) => `${timeText(atUs).padStart(10)}  ${lane.padEnd(12)} ${what}`)
  const more = timeline.length > LISTED_MAX ? `\n… ${timeline.length - LISTED_MAX} more` : ''
  return html`<details><summary>as text, ${timeline.length} lines</summary><pre>${lines.join('\n')}${more}</pre></details>`
}
