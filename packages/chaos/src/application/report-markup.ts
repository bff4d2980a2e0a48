// A report as JUnit XML, and as an HTML page without scripts or external files.
import type { ApplicationFinding } from './finding.ts'
import type { ApplicationReport } from './report.ts'
import { findingLines, firedText, headlineOf, trafficLine, verdictLine } from './report-text.ts'
import { seconds } from './story.ts'

const STYLE = `body{font:15px/1.5 system-ui,sans-serif;max-width:60rem;margin:2rem auto;padding:0 1rem;color-scheme:light dark}
pre{overflow-x:auto;padding:.75rem;background:#8881}td{padding:.1rem 1rem .1rem 0;vertical-align:top}
h2{font-size:1.1rem;margin-top:2rem}.passed{color:#1a7f37}.violated{color:#d1242f}.inconclusive,.noted{color:#9a6700}.skipped{color:#777}`

/** Text for XML and HTML; characters that XML 1.0 forbids become escapes. */
function escaped(text: string): string {
  return text
    .replace(
      /[^\n\t\P{Cc}]|[\p{Cs}\ufffe\uffff]/gu,
      (each) => `\\u${each.charCodeAt(0).toString(16).padStart(4, '0')}`,
    )
    .replace(/[&<>"']/g, (each) => `&#${each.charCodeAt(0)};`)
}

function details(finding: ApplicationFinding): string {
  return escaped([headlineOf(finding), ...findingLines(finding)].join('\n'))
}

/** One test case for each check, and one that has an error if the run was inconclusive. */
export function reportJunit(report: ApplicationReport): string {
  const name = escaped(report.name)
  const testCase = (title: string, body: string): string =>
    `    <testcase classname="${name}" name="${escaped(title)}">${body}</testcase>`
  const cases = report.checks.map(({ check, title, status }) => {
    const findings = report.findings.filter((each) => each.check === check)
    const text = findings.map(details).join('\n\n')
    const message = escaped(findings[0]?.summary ?? '')
    const bodies = {
      passed: '',
      skipped: '<skipped/>',
      noted: `<system-out>${text}</system-out>`,
      violated: `<failure type="${check}" message="${message}">${text}</failure>`,
    }
    return testCase(title, bodies[status])
  })
  const reasons = escaped(report.inconclusive.join('; '))
  const error = reasons === '' ? '' : `<error type="inconclusive" message="${reasons}"/>`
  cases.push(testCase('the run is conclusive', error))
  const count = (status: string): number =>
    report.checks.filter((each) => each.status === status).length
  const totals = `tests="${cases.length}" failures="${count('violated')}" errors="${error === '' ? 0 : 1}" skipped="${count('skipped')}" time="${report.durationMs / 1000}"`
  return [
    '<?xml version="1.0" encoding="UTF-8"?>',
    '<testsuites>',
    `  <testsuite name="${name}" ${totals}>`,
    ...cases,
    '  </testsuite>',
    '</testsuites>',
    '',
  ].join('\n')
}

/** The verdict, the findings, the report card and the timeline. */
export function reportHtml(report: ApplicationReport): string {
  const table = (title: string, rows: readonly (readonly [string, string, string?])[]): string =>
    `<h2>${title}</h2><table>${rows
      .map(
        ([first, second, style = '']) =>
          `<tr><td class="${style}">${escaped(first)}<td>${escaped(second)}`,
      )
      .join('\n')}</table>`
  return [
    '<!doctype html><html lang="en"><meta charset="utf-8"><meta name="viewport" content="width=device-width">',
    `<title>${escaped(`${report.name}: ${report.verdict}`)}</title><style>${STYLE}</style>`,
    `<h1 class="${report.verdict}">${escaped(verdictLine(report))}</h1>`,
    ...report.inconclusive.map((reason) => `<p>${escaped(reason)}</p>`),
    `<p>${escaped(`Seed ${report.seed}; ${trafficLine(report)}.`)}</p>`,
    ...report.findings.map(
      (each) =>
        `<h2 class="${each.severity === 'note' ? 'noted' : 'violated'}">${escaped(headlineOf(each))}</h2><pre>${escaped(findingLines(each).join('\n'))}</pre>`,
    ),
    table(
      'Checks',
      report.checks.map(({ status, title }) => [status, title, status]),
    ),
    table(
      'Faults',
      report.faults.map((each) => [each.name, firedText(each)]),
    ),
    table(
      'Timeline',
      report.timeline.map(({ atMs, text }) => [seconds(atMs), text]),
    ),
    '</html>\n',
  ].join('\n')
}
