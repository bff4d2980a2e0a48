// Fills in the variables of a scenario file. Commands are left to their shell, which also knows the variables that a
// run sets, and records are test data, which may well look like a placeholder.

import type { Warn } from '@actorlog/user-io'
import type { Document } from 'yaml'
import { Environment, namesVariable } from '../input/variables.ts'
import { fillValues, joinLists } from '../input/yaml-as-meant.ts'
import type { Io } from '../io.ts'

const COMMAND = /^(applications|expect)\/(command|reset)$|\/stored$/
const RECORDS = /^(workloads\/params\/(key|values?|body|id)|expect\/where)(\/|$)/
/** A run gives these to the application, so ours would be the wrong ones. */
const OF_RUN =
  /\$\{?(KAFKA_BROKERS|KAFKA_BOOTSTRAP_SERVERS|SCHEMA_REGISTRY_URL|PORT|ACTORLOG_\w+)\b/

/** For `readScenario`, which must get the text with masked placeholders. */
export function scenarioFiller(
  path: string,
  env: Io['env'],
  warn: Warn,
): (document: Document, lineAt: (offset: number) => string) => void {
  const environment = new Environment(env, warn)
  return (document, lineAt) => {
    joinLists(document)
    fillValues(document, ({ text, keys, offset, isInList }) => {
      const field = keys.join('/')
      if (!text.includes('$')) return text
      const where = `${path}: ${lineAt(offset)}`
      if (COMMAND.test(field)) {
        // A word with spaces is probably the line of `sh -c`.
        if (isInList && !/\s/.test(text) && namesVariable(text))
          warn(`${where}: no shell fills in the words of a list; write the command as one line`)
        return text
      }
      const isOfRun = field.startsWith('applications/env/') && OF_RUN.test(text)
      // In a template, `${{n}}` is a dollar sign before a number.
      if (!RECORDS.test(field) && !isOfRun && !text.includes('${{'))
        return environment.fill(keys.at(-1) ?? '', text, where)
      if (namesVariable(text))
        warn(
          isOfRun
            ? `${where}: a variable that the run sets is not filled in here; use it in the command`
            : `${where}: variables are not filled in here, so the placeholder stays text`,
        )
      return text
    })
  }
}
