// The faults, findings, lag and throughput of a run over one axis of time, as SVG.

import { seconds } from '@actorlog/io-interfaces/wording'
import type { Sample } from '../facts/samples.ts'
import { escaped } from './junit.ts'
import type { ApplicationReport } from './report.ts'
import { summaryOf } from './report-text.ts'

const [WIDTH, LEFT, RIGHT] = [960, 220, 20]
const [ROW, PLOT, GAP] = [20, 80, 20]
/** More labels of the time axis would crowd each other. */
const TICKS_MAX = 10
/** The characters that fit into `LEFT`. */
const LABEL_MAX = 30

export const CHART_STYLE = `
svg{width:100%;font-size:13px}svg text{fill:CanvasText}.grid{stroke:#8884}.fault{fill:var(--doubt)}.finding{fill:var(--bad)}
polyline{fill:none;stroke-width:2}polyline.lag{stroke:var(--bad)}polyline.fetched{stroke:#388bfd}
polyline.sent{stroke:var(--good);stroke-dasharray:5 3}text.lag{fill:var(--bad)}text.fetched{fill:#388bfd}text.sent{fill:var(--good)}`

type Series = Exclude<keyof Sample, 'atMs'>

/** Empty for a run without traffic. */
export function chartHtml({ samples, spans, findings, durationMs }: ApplicationReport): string {
  if (samples.every(({ fetched, sent }) => fetched + sent === 0)) return ''
  const x = (ms: number): number =>
    Math.round(LEFT + (Math.min(ms, durationMs) / durationMs) * (WIDTH - LEFT - RIGHT))
  const label = (y: number, text: string, style = ''): string =>
    `<text x="0" y="${y}" class="${style}">${escaped(text.slice(0, LABEL_MAX))}</text>`
  const marks = [
    ...spans.map((each) => ({ ...each, kind: each.label, style: 'fault' })),
    ...findings.flatMap((finding) => {
      const { severity, story } = finding
      const [fromMs, toMs] = [story[0]?.atMs, story.at(-1)?.atMs ?? 0]
      return severity === 'violation' && fromMs !== undefined
        ? [{ kind: 'violations', text: summaryOf(finding), fromMs, toMs, style: 'finding' }]
        : []
    }),
  ]
  const rows = [...new Set(marks.map(({ kind }) => kind))]
  const bars = marks.map(({ kind, text, fromMs, toMs, style }) => {
    const size = `x="${x(fromMs)}" y="${rows.indexOf(kind) * ROW + 3}" width="${Math.max(3, x(toMs) - x(fromMs))}" height="${ROW - 6}"`
    return `<rect class="${style}" ${size}><title>${escaped(`${seconds(fromMs)}: ${text}`)}</title></rect>`
  })
  const stepMs = samples[1]?.atMs ?? 1000
  const plot = (top: number, series: readonly (readonly [Series, string])[]): string[] => {
    const most = Math.ceil(
      Math.max(1, ...samples.flatMap((sample) => series.map(([name]) => sample[name]))),
    )
    const y = (value: number): number => Math.round(top + PLOT * (1 - value / most))
    return [
      ...[0, most].map(
        (value) =>
          `<path class="grid" d="M${LEFT} ${y(value)}H${WIDTH - RIGHT}"/><text x="${LEFT - 6}" y="${y(value) + 4}" text-anchor="end">${value}</text>`,
      ),
      ...series.flatMap(([name, title], at) => [
        label(top + PLOT / 2 + at * ROW, title, name),
        `<polyline class="${name}" points="${samples.map((each) => `${x(each.atMs + stepMs / 2)},${y(each[name])}`).join(' ')}"/>`,
      ]),
    ]
  }
  const top = rows.length * ROW + GAP
  const bottom = top + 2 * PLOT + GAP
  const tickMs = 5_000 * Math.ceil(durationMs / 5_000 / TICKS_MAX)
  const ticks = Array.from({ length: Math.floor(durationMs / tickMs) + 1 }, (_, at) => {
    const left = x(at * tickMs)
    return `<path class="grid" d="M${left} 0V${bottom}"/><text x="${left}" y="${bottom + GAP}" text-anchor="middle">${(at * tickMs) / 1000} s</text>`
  })
  return [
    '<h2>Faults, lag and throughput</h2>',
    `<svg viewBox="0 0 ${WIDTH} ${bottom + GAP + 6}" role="img" aria-label="Faults, lag and throughput over the time of the run">`,
    ...ticks,
    ...rows.map((kind, at) => label(at * ROW + 14, kind)),
    ...bars,
    ...plot(top, [['lag', 'lag, in records']]),
    ...plot(top + PLOT + GAP, [
      ['fetched', 'fetched per second'],
      ['sent', 'sent per second'],
    ]),
    '</svg>',
  ].join('\n')
}
