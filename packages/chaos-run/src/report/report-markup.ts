// A report as JUnit XML, and as an HTML page without scripts or external files.

import { seconds } from '@actorlog/io-interfaces/wording'
import { nameWithPart } from '../facts/battery-part.ts'
import { type CoverageCell, pathText } from '../facts/coverage.ts'
import { type FindingGroup, groupedByCause } from './finding-groups.ts'
import { conclusiveCase, escaped, type JunitCase, junitXml } from './junit.ts'
import type { ApplicationReport } from './report.ts'
import { CHART_STYLE, chartHtml } from './report-chart.ts'
import {
  alsoLines,
  apiText,
  finalPlanLines,
  findingLines,
  firedText,
  headlineOf,
  nextSteps,
  recordLine,
  scenarioIntroduction,
  subjectRows,
  summaryOf,
  trafficLine,
  trialRows,
  triedText,
  verdictLine,
  waitedText,
} from './report-text.ts'

const STYLE = `:root{color-scheme:light dark;--good:#1a7f37;--bad:#d1242f;--doubt:#9a6700}
@media(prefers-color-scheme:dark){:root{--good:#56d364;--bad:#ff7b72;--doubt:#e3b341}}
body{font:15px/1.5 system-ui,sans-serif;max-width:60rem;margin:2rem auto;padding:0 1rem;overflow-wrap:anywhere}
h1{font-size:1.5rem;white-space:pre-wrap}h2{font-size:1.1rem;margin:2rem 0 .5rem}table{border-spacing:0}
td,th{text-align:left;padding:.1rem 1rem .1rem 0;vertical-align:top}td:first-child{white-space:nowrap}
pre{white-space:pre-wrap;padding:.75rem;background:#8882}section{border-left:3px solid;padding-left:1rem}
section>:not(h2){color:CanvasText}.time{text-align:right;font-variant-numeric:tabular-nums}.time,.skipped{color:#888}
.passed{color:var(--good)}.violated{color:var(--bad)}.inconclusive,.noted{color:var(--doubt)}`

/** One test case for each check, and one that has an error if the run was inconclusive. */
export function reportJunit(report: ApplicationReport): string {
  const cases = report.checks.map(({ check, title: name, status, statement }): JunitCase => {
    if (status === 'passed') return { name }
    if (status === 'skipped') return { name, outcome: { element: 'skipped' } }
    const findings = report.findings.filter((each) => each.check === check)
    const text = findings
      .map((each) =>
        [headlineOf(each), ...findingLines(each), ...nextSteps(each, report)].join('\n'),
      )
      .join('\n\n')
    // A CI server shows this case as passed, so the promise would read as kept.
    if (status === 'noted')
      return { name: `note: ${statement}`, outcome: { element: 'system-out', text } }
    const message = findings[0] === undefined ? '' : summaryOf(findings[0])
    return { name, outcome: { element: 'failure', type: check, message, text } }
  })
  return junitXml(nameWithPart(report), report.durationMs, [
    ...cases,
    conclusiveCase(report.inconclusive),
  ])
}

type Row = readonly [name: string, text: string, style?: string]

function table(rows: readonly Row[]): string {
  const cells = rows.map(
    ([name, text, style = '']) => `<tr><td class="${style}">${escaped(name)}<td>${escaped(text)}`,
  )
  return `<table>${cells.join('\n')}</table>`
}

function section(title: string, rows: readonly Row[]): string {
  return rows.length === 0 ? '' : `<h2>${title}</h2>${table(rows)}`
}

const CELLS: Readonly<Record<CoverageCell['state'], string>> = {
  met: '<td class="passed">met',
  inapplicable: '<td class="skipped">does not apply',
  unmet: '<td class="noted">not met',
}

/** A row for each step, and a column for each path. */
function coverageHtml(cells: readonly CoverageCell[]): string {
  if (cells.length === 0) return ''
  const paths = [...new Set(cells.map(pathText))]
  const rows = [...new Set(cells.map(({ step }) => step))].map((step) => {
    const own = cells.filter((each) => each.step === step)
    const states = paths.map((path) => own.find((each) => pathText(each) === path)?.state)
    const dangers = [...new Set(own.map(({ danger }) => danger))].join('; ')
    return `<tr><td>${escaped(step)}<td>${escaped(dangers)}${states.map((it) => CELLS[it ?? 'inapplicable']).join('')}`
  })
  const head = ['Step', 'Danger', ...paths].map((each) => `<th>${escaped(each)}`).join('')
  return `<h2>Dangers</h2><table><tr>${head}\n${rows.join('\n')}</table>`
}

function findingHtml([finding, ...others]: FindingGroup, report: ApplicationReport): string {
  const { severity, record, story, output = [], printed = [], remedy, waited } = finding
  const style = severity === 'note' ? 'noted' : 'violated'
  return [
    `<section class="${style}"><h2>${escaped(headlineOf(finding))}</h2>`,
    ...recordLine(record).map((line) => `<p><code>${escaped(line)}</code></p>`),
    table(story.map(({ atMs, text }) => [`${(atMs / 1000).toFixed(3)} s`, text, 'time'])),
    output.length === 0 ? '' : `<pre>${escaped(output.join('\n'))}</pre>`,
    waited ? `<p><strong>Waited:</strong> ${escaped(waitedText(waited))}</p>` : '',
    remedy === undefined ? '' : `<p><strong>Remedy:</strong> ${escaped(remedy)}</p>`,
    ...[...alsoLines(finding, others), ...nextSteps(finding, report)].map(
      (line) => `<p>${escaped(line)}</p>`,
    ),
    printed.length === 0
      ? ''
      : `<details open><summary>${finding.application === undefined ? "The application's output" : `The output of ${escaped(finding.application)}`} around it</summary><pre>${escaped(printed.map(({ atMs, text }) => `${(atMs / 1000).toFixed(3).padStart(8)} s  ${text}`).join('\n'))}</pre></details>`,
    '</section>',
  ].join('\n')
}

/** The verdict, the findings, the report card and the timeline. */
export function reportHtml(report: ApplicationReport): string {
  const { verdict, checks, faults, timeline } = report
  return [
    '<!doctype html><html lang="en"><meta charset="utf-8"><meta name="viewport" content="width=device-width">',
    `<meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'">`,
    `<title>${escaped(`${nameWithPart(report)}: ${verdict}`)}</title><style>${STYLE}${CHART_STYLE}</style>`,
    `<h1 class="${verdict}">${escaped(verdictLine(report))}</h1>`,
    ...report.inconclusive.map((reason) => `<p>${escaped(reason)}</p>`),
    ...report.unchecked.map((each) => `<p>Not checked: ${escaped(each)}</p>`),
    report.scenario === undefined
      ? ''
      : `<p>${scenarioIntroduction(report.scenario)}</p><pre>${escaped(report.scenario)}</pre>`,
    ...groupedByCause(report).map((each) => findingHtml(each, report)),
    report.plan === undefined
      ? ''
      : `<h2>Plan</h2><pre>${escaped(finalPlanLines(report).join('\n'))}</pre>`,
    table([...subjectRows(report), ['records', trafficLine(report)], ['seed', report.seed]]),
    chartHtml(report),
    section(
      'Checks',
      checks.map(({ status, statement }) => [status, statement, status]),
    ),
    coverageHtml(report.coverage),
    section('Trials', trialRows(report)),
    section(
      'Faults',
      faults.map((each) => [each.name, firedText(each)]),
    ),
    section(
      'Windows',
      report.windows.map(({ name, tried }) => [name, triedText(tried)]),
    ),
    section(
      'Errors',
      report.errors.map((each) => [
        apiText(each),
        `met: ${each.met.join(', ') || 'none'}; not met: ${each.unmet.join(', ') || 'none'}`,
      ]),
    ),
    section(
      'Timeline',
      timeline.map(({ atMs, text }) => [seconds(atMs), text, 'time']),
    ),
    '</html>\n',
  ].join('\n')
}
