// The report without `-v`, and the lines of the checks in the other forms.
import t, { containing } from 'tap'
import type { ApplicationFinding } from '../checks/finding.ts'
import type { RunPlan } from '../facts/run-plan.ts'
import { type Handler, modelRun } from '../fixtures/model-run.ts'
import { type ApplicationReport, reportOf } from './report.ts'
import { reportHtml, reportJunit } from './report-markup.ts'
import { reportLines } from './report-text.ts'
import { shortReportLines } from './short-report.ts'

const expect = [{ from: 'in', to: 'out' }]
const relay: Handler = (it) => void [it.send('out'), it.commit()]
const commitsFirst: Handler = (it) => {
  it.commit()
  if (it.n === 5) return 'crash'
  it.send('out')
  return undefined
}
const plan: RunPlan = {
  nodes: [
    { kind: 'topic', name: 'in' },
    { kind: 'topic', name: 'out' },
  ],
  edges: [{ from: 0, to: 1 }],
  ...{ unfollowed: [], replaced: [], calls: [], obstacles: [] },
  ...{ trials: 3, estimatedMs: 10_000, lines: ['a line of the plan'] },
}
const lossy: ApplicationReport = { ...modelRun({ time: '2s', expect }, commitsFirst).report, plan }
const sound: ApplicationReport = { ...modelRun({ time: '2s', expect }, relay).report, plan }

t.test('a violation has its finding, timeline and remedy, and then the verdict', async (t) => {
  const note: ApplicationFinding = {
    ...{ check: 'not-idempotent', severity: 'note', blame: 'application' },
    ...{ summary: 'a note', count: 0, story: [] },
  }
  const lines = shortReportLines({ ...lossy, findings: [...lossy.findings, note] })
  const expected = [
    /^1 record of in never reached out/,
    /^ {2}key "in-5", in-0 offset 4$/,
    /s {2}fetched from in-0 at offset 4$/,
    /s {2}group g committed offset 5 of in-0$/,
    /s {2}the application was killed$/,
    /s {2}it was never fetched again/,
    /^ {2}waited: /,
    /^ {2}remedy: the offset is committed before/,
    /^ {2}repeat: /,
    /add --accept output-missing$/,
    /^$/,
    /^add -v to see the whole report$/,
    /^VIOLATED /,
  ]
  t.match(lines, expected)
  t.equal(lines.length, expected.length)
})

t.test('long violations are cut to 30 lines, and each keeps its remedy', async (t) => {
  const numbered = (word: string, length: number) =>
    Array.from({ length }, (_, at) => `${word} ${at + 1}`)
  for (const count of [1, 2, 3, 4]) {
    const findings = numbered('bug', count).map(
      (name): ApplicationFinding => ({
        ...{ check: name, severity: 'violation', blame: 'application', summary: name, count: 1 },
        story: numbered(`${name}, step`, 16).map((text, atMs) => ({ atMs, text })),
        output: numbered(`${name}, line`, 20),
        remedy: `mend ${name}`,
      }),
    )
    const report = { ...lossy, findings }
    const text = shortReportLines(report).join('\n')
    // The remedies and commands of a fourth leave no room for the timeline and the output of the first.
    t.equal(text.split('\n').length < 30, count < 4, `${count} violations`)
    t.equal(text.match(/remedy: mend bug \d\n {2}repeat: .*\n.*--accept bug \d/g)?.length, count)
    t.match(text, /bug 1, step 1\n.*-v shows more.*bug 1, step 16\n.*bug 1, line 20\n/s)
    t.match(reportLines(report).join('\n'), containing(`bug ${count}, step 8\n`))
  }
})

t.test('a pass lists what it has not checked, and its last line counts the outputs', async (t) => {
  const lines = shortReportLines({
    ...sound,
    unfollowed: ['topic a', 'table b'].map((output) => ({ output, reason: 'it has no id' })),
    untried: ['pauses, since Windows has no SIGSTOP'],
    unchecked: ['pauses, since Windows has no SIGSTOP', 'the content'],
  })
  t.same(
    lines.filter((it) => it.startsWith('not ')),
    [
      'not tried: pauses, since Windows has no SIGSTOP',
      'not checked: topic a, since it has no id',
      'not checked: table b, since it has no id',
      'not checked: the content',
    ],
  )
  t.match(lines.at(-1), /^PASSED .* s; not checked: 2 outputs; not tried: pauses$/)
  t.notMatch(lines.join('\n'), /^(passed|skipped) /m)
})

t.test('no form repeats a plan that was shown', async (t) => {
  const planPattern = /──>|3 trials, about|a line of the plan/g
  for (const verdict of ['passed', 'inconclusive', 'planned'] as const)
    for (const linesOf of [shortReportLines, reportLines]) {
      const count = (isPlanShown: boolean) =>
        linesOf({ ...sound, verdict }, { isPlanShown })
          .join('\n')
          .match(planPattern)?.length ?? 0
      t.same([count(false), count(true)], [3, 0], verdict)
    }
})

t.test('no line claims a setting that the producer lacks', async (t) => {
  const claim = /records are sent with acks=all|the producer is idempotent/
  for (const acks of [0, 1])
    for (const delivery of ['at-least-once', 'at-most-once'] as const) {
      const { evidence } = modelRun(
        { time: '1s', expect: [{ from: 'in', to: 'out', delivery }] },
        relay,
      )
      for (const send of evidence.history.sends.all)
        Object.assign(send, { acks, isIdempotent: false })
      const report = reportOf({ ...evidence })
      const statements = report.checks.map(({ statement }) => statement)
      const forms = [reportLines(report), shortReportLines(report), statements]
      for (const text of [...forms.map(String), reportHtml(report), reportJunit(report)])
        t.notMatch(text, claim, `acks=${acks}, ${delivery}`)
      t.equal(
        statements.includes('records are sent with acks=0 or acks=1'),
        delivery === 'at-least-once',
      )
    }
  t.match(reportLines(sound).join('\n'), /^passed {4}records are sent with acks=all$/m)
})
