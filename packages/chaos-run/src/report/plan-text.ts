// The plan of a run, and its progress, as text. Users' text is not escaped here.

import { plural } from '@actorlog/io-interfaces/wording'
import type { PlanEdge, PlanNode, RunPlan, TrialProgress, Unfollowed } from '../facts/run-plan.ts'

const ARROW = ' ──> '
/** Up to here, a time is given in seconds. */
const SECONDS_MAX = 90

/** The chain, what is not checked, and one line of figures. */
export function planLines(plan: RunPlan): string[] {
  const { unfollowed, replaced, calls, trials, estimatedMs, obstacles, lines } = plan
  const figures = [
    ...replaced.map(
      ({ topic, field }) => `feed${replaced[1] ? ` of ${topic}` : ''}: replaced the field ${field}`,
    ),
    ...calls.map(
      ({ application, count }) =>
        `calls for one input${application ? ` of ${application}` : ''}: ${count}`,
    ),
    ...(trials > 0 ? [`${plural(trials, 'trial')}, ${roughly(estimatedMs)}`] : []),
  ]
  return [
    ...pathLines(plan),
    ...chainLines({ ...plan, edges: plan.edges.filter((each) => !isOfPath(plan, each)) }),
    ...(figures[0] ? [figures.join('     ')] : []),
    ...unfollowed.map(unfollowedLine),
    ...obstacles.map(
      (reason) => `no pass is possible, but the faults may show a violation: ${reason}`,
    ),
    ...lines,
  ]
}

/** `not checked: topic audit, since …`. */
export function unfollowedLine({ output, reason }: Unfollowed): string {
  return `not checked: ${output}, since ${reason}`
}

/** `12 of 62 trials done, about 2 minutes left`. */
export function progressText({ done, trials, leftMs }: TrialProgress): string {
  return `${done} of ${plural(trials, 'trial')} done, ${roughly(leftMs)} left`
}

function roughly(ms: number): string {
  const seconds = Math.max(5, 5 * Math.round(ms / 5_000))
  return `about ${seconds < SECONDS_MAX ? `${seconds} seconds` : plural(Math.round(seconds / 60), 'minute')}`
}

function nodeText({ kind, name, columns }: PlanNode): string {
  const isNamed = kind === 'topic' || kind === 'table' || kind === 'service'
  return `${isNamed ? `${kind} ` : ''}${name}${columns?.[0] ? ` (${columns.join(', ')})` : ''}`
}

/** A line for each path of an application with several inputs, so that no input seems to reach another's output. */
function pathLines({ nodes, edges }: RunPlan): string[] {
  return edges.flatMap(({ from, to, inputs = [] }) =>
    inputs.map((input) => wayText(nodes, [input, from, to])),
  )
}

function isOfPath({ edges }: RunPlan, { from, to, inputs }: PlanEdge): boolean {
  return inputs !== undefined || edges.some((it) => it.from === to && it.inputs?.includes(from))
}

function wayText(nodes: RunPlan['nodes'], way: readonly number[]): string {
  return way
    .flatMap((at) => nodes[at] ?? [])
    .map(nodeText)
    .join(ARROW)
}

/** Each edge once. A line goes on for as long as it can, and a branch begins a line with the node that it leaves. */
function chainLines({ nodes, edges }: RunPlan): string[] {
  const left = new Set(edges)
  const leaving = (node: number): PlanEdge[] => [...left].filter(({ from }) => from === node)
  const ways: number[][] = []
  while (left.size > 0) {
    const isSource = ({ from }: PlanEdge): boolean => edges.every(({ to }) => to !== from)
    const way = [([...left].find(isSource) ?? [...left][0])?.from ?? 0]
    for (let next = leaving(way[0] ?? 0); next[0]; next = leaving(way.at(-1) ?? 0)) {
      const edge = next.find(({ to }) => leaving(to).length > 0) ?? next[0]
      left.delete(edge)
      const isLoop = way.includes(edge.to)
      way.push(edge.to)
      if (isLoop) break
    }
    ways.push(way)
  }
  return ways.map((way) => wayText(nodes, way))
}
