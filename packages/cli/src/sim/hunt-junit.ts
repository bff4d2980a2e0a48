// The result of a search as JUnit XML, for CI servers.
import { conclusiveCase, type JunitCase, junitXml } from '@actorlog/chaos-run'
import type { Hunt } from '@actorlog/cluster-api/sim'
import { failureText, spanLine } from '@actorlog/cluster-api/sim'

/** A failed test case for each broken guarantee, or one that has passed; and one for whether that proves anything. */
export function huntJunit(name: string, found: Hunt): string {
  const { failures, runs, realMs, notes } = found
  const broken = failures.map((failure): JunitCase => {
    const { checker: type, sentence: message } = failure.finding
    const text = failureText(failure)
    return { name: failure.promise, outcome: { element: 'failure', type, message, text } }
  })
  const text = [spanLine(found), ...notes].join('\n')
  const kept: JunitCase = {
    name: 'every guarantee is kept',
    outcome: runs === 0 ? { element: 'skipped' } : { element: 'system-out', text },
  }
  const reasons = runs === 0 ? ['no run finished'] : found.inconclusive
  return junitXml(name, realMs, [...(broken.length > 0 ? broken : [kept]), conclusiveCase(reasons)])
}
