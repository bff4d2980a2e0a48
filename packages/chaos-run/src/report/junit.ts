// Test results as JUnit XML, which CI servers display.

/** One test case. Without `outcome` it has passed. */
export interface JunitCase {
  readonly name: string
  readonly outcome?:
    | { readonly element: 'skipped' }
    | { readonly element: 'system-out'; readonly text: string }
    | {
        readonly element: 'failure' | 'error'
        readonly type: string
        readonly message: string
        readonly text: string
      }
}

/** Text for XML and HTML; characters that XML 1.0 forbids become escapes. */
export function escaped(text: string): string {
  return text
    .replace(
      /[^\n\t\P{Cc}]|[\p{Cs}\ufffe\uffff]/gu,
      (each) => `\\u${each.charCodeAt(0).toString(16).padStart(4, '0')}`,
    )
    .replace(/[&<>"']/g, (each) => `&#${each.charCodeAt(0)};`)
}

/** The case that has an error if there are reasons why a run proves nothing. */
export function conclusiveCase(reasons: readonly string[]): JunitCase {
  const name = 'the run is conclusive'
  if (reasons.length === 0) return { name }
  const [message, text] = [reasons.join('; '), reasons.join('\n')]
  return { name, outcome: { element: 'error', type: 'inconclusive', message, text } }
}

/** A document with one suite. */
export function junitXml(suite: string, ms: number, cases: readonly JunitCase[]): string {
  const name = escaped(suite)
  const count = (element: string): number =>
    cases.filter(({ outcome }) => outcome?.element === element).length
  const totals = `tests="${cases.length}" failures="${count('failure')}" errors="${count('error')}" skipped="${count('skipped')}" time="${Math.round(ms) / 1000}"`
  return [
    '<?xml version="1.0" encoding="UTF-8"?>',
    '<testsuites>',
    `  <testsuite name="${name}" ${totals}>`,
    ...cases.map(
      (each) =>
        `    <testcase classname="${name}" name="${escaped(each.name)}">${bodyOf(each)}</testcase>`,
    ),
    '  </testsuite>',
    '</testsuites>',
    '',
  ].join('\n')
}

function bodyOf({ outcome }: JunitCase): string {
  if (outcome === undefined) return ''
  if (outcome.element === 'skipped') return '<skipped/>'
  const attributes =
    'type' in outcome
      ? ` type="${escaped(outcome.type)}" message="${escaped(outcome.message)}"`
      : ''
  return `<${outcome.element}${attributes}>${escaped(outcome.text)}</${outcome.element}>`
}
