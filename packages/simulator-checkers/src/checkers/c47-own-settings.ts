// C47: a topic has the settings that it was created with, and none of an earlier topic with the same name.
import type { SettingsOperation } from '../history/operation.ts'
import type { Checker, Evidence } from './checker.ts'
import { isDuringFault } from './excuses.ts'
import { FINDINGS_MAX, type Finding } from './finding.ts'

/** Exactly the requested settings are there. */
export const ownSettings: Checker = {
  id: 'C47',
  name: 'own-settings',
  promise: 'a topic has exactly the settings that it was created with',
  check(evidence: Evidence): readonly Finding[] {
    const altered = new Set(
      evidence.operations.flatMap((one) => {
        const { values = {} } = (one.f === 'admin' ? one.request : {}) as { values?: object }
        return Object.keys(values)
      }),
    )
    return evidence.operations
      .filter((one) => one.f === 'settings')
      .filter((one) => one.outcome === 'ok' && !isDuringFault(evidence, one, 'K'))
      .flatMap((one) => wrongIn(one, altered))
      .slice(0, FINDINGS_MAX)
  },
}

/** Ignores settings that were altered, since faults alter any topic's. */
function wrongIn(told: SettingsOperation, altered: ReadonlySet<string>): Finding[] {
  const { resource: topic, madeWith, values, index, endedAtUs } = told
  const names = [...new Set([...Object.keys(madeWith), ...Object.keys(values)])]
  return names
    .filter((name) => !altered.has(name) && madeWith[name] !== values[name])
    .map((name) => ({
      checker: 'C47',
      sentence:
        `${name} of topic ${topic} is ${values[name] ?? 'unset'}, ` +
        `but was ${madeWith[name] ?? 'unset'} when the topic was created`,
      atUs: endedAtUs ?? 0,
      topic,
      operations: [index],
    }))
}
