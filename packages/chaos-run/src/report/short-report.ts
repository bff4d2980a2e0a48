// The report as it is printed without `-v`: what the user must act on, and then the verdict.

import type { ApplicationFinding } from '../checks/finding.ts'
import { type FindingGroup, groupedByCause } from './finding-groups.ts'
import { passSummary } from './pass-summary.ts'
import type { ApplicationReport } from './report.ts'
import {
  type CommandWith,
  finalPlanLines,
  groupLines,
  limitLines,
  paragraphs,
  scenarioLines,
  type TextOptions,
  verdictLine,
} from './report-text.ts'

/** The line that says where the rest is. */
export const WHOLE_REPORT_HINT = 'add -v to see the whole report'

/** With the empty line before it, the report of a violation has at most 30 lines. */
const VIOLATION_LINES_MAX = 29
/** The most lines of a timeline, and of a failed process's output, from the fullest form to the shortest. */
const DETAILS = [Infinity, 14, 12, 10, 8, 6]
const LEFT_OUT = '… -v shows more'

/** The last line is the verdict. Users' text is not escaped here. */
export function shortReportLines(report: ApplicationReport, options: TextOptions = {}): string[] {
  const { verdict, inconclusive, scenario } = report
  const { isPlanShown = false, commandWith } = options
  if (verdict === 'violated') return violationLines(report, commandWith)
  if (verdict === 'passed') return passLines(report, isPlanShown)
  return [
    ...paragraphs([
      inconclusive,
      ...groupedByCause(report).map((each) => groupLines(each, report, commandWith)),
      [...finalPlanLines(report, isPlanShown), ...limitLines(report)],
      scenarioLines(scenario).slice(1),
    ]),
    verdictLine(report),
  ]
}

function passLines(report: ApplicationReport, isPlanShown: boolean): string[] {
  const summary = passSummary(report).flatMap(({ label, items }) =>
    items.map((each) => `${label}: ${each}`),
  )
  return [
    // The summary has the outputs that were not checked.
    ...paragraphs([finalPlanLines({ ...report, unfollowed: [] }, isPlanShown), summary]),
    WHOLE_REPORT_HINT,
    verdictLine(report),
  ]
}

/**
 * The fullest form that fits. The timelines get shorter first, and then the later violations lose theirs. Each
 * violation keeps its remedy and its commands, also if there are too many for that to fit.
 */
function violationLines(report: ApplicationReport, commandWith: CommandWith | undefined): string[] {
  // A run without faults only reports settings, and its notes are among those.
  const hasNotes = report.spans.length === 0
  const groups = groupedByCause(report).filter(([it]) => hasNotes || it.severity === 'violation')
  const linesOf = (told: number, detail: number): string[] => [
    ...paragraphs([
      ...groups.map(([first, ...others], at) => {
        const group: FindingGroup = [at < told ? cut(first, detail) : bare(first), ...others]
        return groupLines(group, report, commandWith)
      }),
      limitLines(report),
    ]),
    WHOLE_REPORT_HINT,
    verdictLine(report),
  ]
  let lines: string[] = []
  for (let told = Math.max(1, groups.length); told > 0; told--)
    for (const detail of DETAILS) {
      lines = linesOf(told, detail)
      if (lines.length <= VIOLATION_LINES_MAX) return lines
    }
  return lines
}

function cut(finding: ApplicationFinding, linesMax: number): ApplicationFinding {
  const { story, output } = finding
  return {
    ...finding,
    story: withoutMiddle(story, linesMax, ({ atMs }) => ({ atMs, text: LEFT_OUT })),
    ...(output && { output: withoutMiddle(output, linesMax, () => LEFT_OUT) }),
  }
}

/** Keeps more of the end, where a timeline has its fault. `gapAt` gets the first item that is left out. */
function withoutMiddle<Item>(
  items: readonly Item[],
  length: number,
  gapAt: (first: Item) => Item,
): readonly Item[] {
  const start = Math.floor(length / 3)
  const first = items[start]
  if (items.length <= length || first === undefined) return items
  return items.toSpliced(start, items.length - length + 1, gapAt(first))
}

function bare(finding: ApplicationFinding): ApplicationFinding {
  const { record: _, output: __, waited: ___, ...rest } = finding
  return { ...rest, story: [] }
}
