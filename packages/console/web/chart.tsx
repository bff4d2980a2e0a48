// One or two lines over time, drawn by uPlot, with a vertical mark for each event.

import type { Sample } from '@actorlog/console'
import type { VNode } from 'preact'
import { useEffect, useRef } from 'preact/hooks'
import uPlot from 'uplot'
import 'uplot/dist/uPlot.min.css'
import { time } from './format.ts'

const SPAN_MS = { min: 30_000, max: 600_000 }
/** Nothing was measured in a longer interval, so no line is drawn through it. */
const GAP_MS = 45_000

interface ChartProps {
  label: string
  samples: readonly Sample[]
  /** A second line, with samples at the same times. */
  second?: { label: string; samples: readonly Sample[] }
  /** Shown over the chart while it has no sample in view. */
  empty?: string
  /** Samples that are further apart are not joined. */
  gapMs?: number
  /** `color` is the name of a CSS variable. */
  marks?: readonly { timestamp: number; color: string }[]
  height?: number
}

export function Chart(props: ChartProps): VNode {
  const { label, samples, second, empty, gapMs = GAP_MS, marks = [], height = 150 } = props
  const secondLabel = second?.label
  const box = useRef<HTMLDivElement>(null)
  const plot = useRef<uPlot | undefined>(undefined)
  const latestMarks = useRef(marks)
  latestMarks.current = marks
  useEffect(() => {
    const element = box.current
    if (element === null) return
    const color = (name: string) => (): string =>
      getComputedStyle(element).getPropertyValue(`--${name}`)
    const axis = {
      stroke: color('muted'),
      font: '11px system-ui, sans-serif',
      ticks: { show: false },
    }
    const compact = new Intl.NumberFormat('en-US', {
      notation: 'compact',
      maximumFractionDigits: 2,
    })
    const drawMarks = (chart: uPlot): void => {
      const { ctx, bbox } = chart
      ctx.save()
      for (const mark of latestMarks.current) {
        const x = chart.valToPos(mark.timestamp, 'x', true)
        if (x < bbox.left) continue
        ctx.fillStyle = color(mark.color)()
        ctx.fillRect(x, bbox.top, 1.5 * devicePixelRatio, bbox.height)
      }
      ctx.restore()
    }
    const options: uPlot.Options = {
      width: element.clientWidth,
      height,
      ms: 1,
      padding: [12, 28, 0, 0],
      cursor: { drag: { x: false }, y: false },
      scales: { y: { range: (_, __, max) => [0, Math.max(1, (max ?? 0) * 1.1)] } },
      axes: [
        {
          ...axis,
          size: 26,
          space: 90,
          grid: { show: false },
          values: (_, ticks) => ticks.map((at) => new Date(at).toTimeString().slice(0, 8)),
        },
        {
          ...axis,
          size: 48,
          grid: { stroke: color('line'), width: 1 },
          values: (_, ticks) => ticks.map((value) => compact.format(value)),
        },
      ],
      series: [
        { label: 'Time', value: (_, at) => (at === null ? '–' : time(at)) },
        {
          label,
          stroke: color('accent'),
          fill: color('accent-fill'),
          width: 1.5,
          points: { show: false, size: 5, filter: lonePoints },
        },
        ...(secondLabel === undefined
          ? []
          : [
              {
                label: secondLabel,
                stroke: color('good'),
                width: 1.5,
                points: { show: false, size: 5, filter: lonePoints },
              },
            ]),
      ],
      hooks: { draw: [drawMarks] },
    }
    const chart = new uPlot(options, secondLabel === undefined ? [[], []] : [[], [], []], element)
    plot.current = chart
    const observer = new ResizeObserver(() => chart.setSize({ width: element.clientWidth, height }))
    observer.observe(element)
    return () => {
      observer.disconnect()
      chart.destroy()
    }
  }, [label, secondLabel, height])
  useEffect(() => {
    const points = withGaps(samples, gapMs)
    const lines = second === undefined ? [points] : [points, withGaps(second.samples, gapMs)]
    const max = Date.now()
    const first = Math.min(samples[0]?.[0] ?? max, (marks[0]?.timestamp ?? max) - 2000)
    const span = Math.min(SPAN_MS.max, Math.max(SPAN_MS.min, max - first))
    plot.current?.setData(
      [points.map(([at]) => at), ...lines.map((line) => line.map(([, value]) => value))],
      false,
    )
    plot.current?.setScale('x', { min: max - span, max })
  })
  const isEmpty = (samples.at(-1)?.[0] ?? 0) < Date.now() - SPAN_MS.max
  return (
    <div class="chart-frame">
      <div
        class="chart"
        ref={box}
        role="img"
        aria-label={`${label}, now ${samples.at(-1)?.[1] ?? 'unknown'}`}
      />
      {isEmpty && empty !== undefined && <p class="chart-note muted">{empty}</p>}
    </div>
  )
}

function withGaps(samples: readonly Sample[], gapMs: number): [number, number | null][] {
  return samples.flatMap(([at, value], index): [number, number | null][] =>
    at - (samples[index - 1]?.[0] ?? at) > gapMs
      ? [
          [at - 1, null],
          [at, value],
        ]
      : [[at, value]],
  )
}

/** A sample between two gaps has no line, so it is drawn as a point. */
function lonePoints({ data }: uPlot, series: number): number[] {
  const values = Array.from(data[series] ?? [])
  const isThere = (at: number): boolean => typeof values[at] === 'number'
  return [...values.keys()].filter((at) => isThere(at) && !isThere(at - 1) && !isThere(at + 1))
}
