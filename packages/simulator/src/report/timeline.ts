// The timeline of a run as a chart: a lane for each party, bars for what lasts, marks for single events, and lines
// through all lanes where a promise broke and where everything was healed.
import type { Finding } from '@actorlog/simulator-checkers/checkers'
import type { Fired, TimelineEntry } from '../run/verdict.ts'
import { html, type Markup } from './html.ts'
import { type Bar, type Lane, lanesOf } from './lanes.ts'

const LANE_HEIGHT = 20
/** The most time labels below the chart. */
const TICKS_MAX = 12
/** The most bars and marks in a lane; beyond it, only every n-th one is drawn. */
const SHOWN_MAX = 3_000

/** The horizontal position of a time, as a share of the width, so that zooming only needs a wider chart. */
type Across = (atUs: number) => string

/** The data for a timeline. */
export interface TimelineParts {
  readonly entries: readonly TimelineEntry[]
  readonly fired: readonly Fired[]
  readonly findings: readonly Finding[]
  readonly virtualMs: number
}

/** The chart; undefined when there is nothing to show. */
export function timelineOf(parts: TimelineParts): Markup | undefined {
  const { entries, fired, findings, virtualMs } = parts
  const acts = fired.flatMap(({ places }) => places)
  if (entries.length + acts.length === 0) return undefined
  let endUs = Math.max(1, virtualMs * 1000)
  for (const { atUs } of [...entries, ...acts]) endUs = Math.max(endUs, atUs)
  const named = new Set(findings.flatMap(({ operations }) => operations))
  const lanes = lanesOf({ entries, fired, named, endUs })
  const x: Across = (atUs) => `${((98 * atUs) / endUs + 1).toFixed(3)}%`
  const height = lanes.length * LANE_HEIGHT
  return html`<div class="timeline"><div class="lanes">${lanes.map(
    ({ name }) => html`<div>${name}</div>`,
  )}</div><div class="scroll"><svg role="img" aria-label="timeline" height="${height + LANE_HEIGHT}">
${ticks(endUs, height, x)}${lanes.map((lane, row) => drawn(lane, row, x))}${moments(parts, height, x)}</svg></div></div>`
}

function drawn({ bars, marks }: Lane, row: number, x: Across): Markup {
  const y = row * LANE_HEIGHT + LANE_HEIGHT / 2
  return html`<line class="rail" x1="0" x2="100%" y1="${y}" y2="${y}"/>${some(bars).map((bar) =>
    barOf(bar, y, x),
  )}${some(marks).map(
    ({ atUs, title }) =>
      html`<circle cx="${x(atUs)}" cy="${y}" r="3"><title>${timeText(atUs)} ${title}</title></circle>`,
  )}
`
}

/** Drawn as lines, whose ends have a minimum size, so that short ones remain visible. */
function barOf({ fromUs, untilUs, look, label, title }: Bar, y: number, x: Across): Markup {
  const span = untilUs > fromUs ? `${timeText(fromUs)} to ${timeText(untilUs)}` : timeText(fromUs)
  const line = html`<line class="bar ${look}" x1="${x(fromUs)}" x2="${x(untilUs)}" y1="${y}" y2="${y}"><title>${span} ${title}</title></line>`
  if (label === undefined) return line
  return html`${line}<text class="label" x="${x(fromUs)}" dx="4" y="${y + 3.5}">${label}</text>`
}

/** Broken promises, and the messages of the run itself. */
function moments({ entries, findings }: TimelineParts, height: number, x: Across): Markup {
  const said = entries.filter(({ lane }) => lane === 'run')
  const all = [
    ...said.map(({ atUs, what }) => ({ atUs, what, look: 'said' })),
    ...findings.map(({ atUs, sentence }) => ({ atUs, what: sentence, look: 'broke' })),
  ]
  return html`${all.map(
    ({ atUs, what, look }) =>
      html`<line class="${look}" x1="${x(atUs)}" x2="${x(atUs)}" y1="0" y2="${height}"><title>${timeText(atUs)} ${what}</title></line>`,
  )}`
}

function some<T>(all: readonly T[]): readonly T[] {
  const each = Math.ceil(all.length / SHOWN_MAX)
  return each <= 1 ? all : all.filter((_, at) => at % each === 0)
}

/** At round times. */
function ticks(endUs: number, height: number, x: Across): readonly Markup[] {
  const stepUs = roundStep(endUs / TICKS_MAX)
  return Array.from({ length: Math.floor(endUs / stepUs) + 1 }, (_, at) => {
    const atUs = at * stepUs
    const anchor = at === 0 ? 'start' : atUs > 0.97 * endUs ? 'end' : 'middle'
    return html`<line class="tick" x1="${x(atUs)}" x2="${x(atUs)}" y1="0" y2="${height}"/>
<text class="time" x="${x(atUs)}" y="${height + 14}" text-anchor="${anchor}">${atUs / 1_000_000}s</text>`
  })
}

/** The next larger of 1, 2, 5, 10, 20, … */
function roundStep(least: number): number {
  const ten = 10 ** Math.floor(Math.log10(Math.max(1, least)))
  return ten * ([1, 2, 5].find((each) => each * ten >= least) ?? 10)
}

/** Formats virtual time: `12.345s`. */
export function timeText(atUs: number): string {
  return `${(atUs / 1_000_000).toFixed(3)}s`
}
