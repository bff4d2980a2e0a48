// The roles that the user has declared, and what a name suggests where the user has not.

import type { DeclaredRole, Plan } from '@actorlog/chaos/plan'
import type { ApplicationHistory } from '../tap/application-history.ts'

const DEAD_LETTERS =
  /dlq|dlt|dead.?letter|\b(dead|errors?|invalid|reject(s|ed)?|fail(s|ed|ures?)?|poison|quarantined?|parking.?lot|parked|bad|malformed)\b/i
const FAILURES = /(^|[._-])(retry|retries|dlq|dlt|dead(?!line))/i

/** A place that an application writes. */
export interface Output {
  readonly kind: 'topic' | 'table' | 'collection'
  readonly name: string
}

/** `topic:NAME` and `table:NAME` tell a topic from a table or collection of the same name. */
export function qualifiedName({ kind, name }: Output): string {
  return `${kind === 'topic' ? kind : 'table'}:${name}`
}

/** The entry of the scenario's `roles` for an output. */
export function declaredRole(
  { roles = {} }: Pick<Plan, 'roles'>,
  output: Output,
): DeclaredRole | undefined {
  const key = [qualifiedName(output), output.name].find((each) => Object.hasOwn(roles, each))
  return key === undefined ? undefined : roles[key]
}

/** The names that may be those of tables which are declared to hold no results. */
export function tablesWithoutResults({ roles = {} }: Pick<Plan, 'roles'>): string[] {
  return Object.keys(roles)
    .map((key) => key.replace(/^table:/, ''))
    .filter((name) => declaredRole({ roles }, { kind: 'table', name }) !== 'result')
}

/** Whether the battery leaves a topic without a feed, since the application fills it when something fails. */
export function needsNoFeed(plan: Pick<Plan, 'roles'>, name: string): boolean {
  const role = declaredRole(plan, { kind: 'topic', name })
  return role === undefined ? FAILURES.test(name) : role !== 'result'
}

/** Where content allows two roles, this decides whether a run asks for a declaration. `from` is the input topic. */
export function suggestsDeadLetters(topic: string, from = ''): boolean {
  return DEAD_LETTERS.test(topic.replace(from, '').replace(/[_\d]|(?<=[a-z])(?=[A-Z])/g, ' '))
}

/** For a topic that gets all inputs. No content tells forwarding from rejecting, so the run asks what to feed. */
export function mayBeRejections(
  { plan, history }: { readonly plan: Plan; readonly history: ApplicationHistory },
  name: string,
  from?: string,
): boolean {
  const role = declaredRole(plan, { kind: 'topic', name })
  if (role !== undefined) return role !== 'result'
  const isRead = history.reads.some(({ topic }) => topic === name)
  return suggestsDeadLetters(name, from) || (isRead && FAILURES.test(name))
}

/** The end of a sentence about missing inputs that have turned up in an output, with the line to add. */
export function askForRole({ kind, name }: Output): string {
  return `turned up in ${kind} ${name}, whose role is open; if that is only a log, its role is notice; if the work can be repeated from there, add: ${roleOption(name, 'dead-letters')}`
}

/** The arguments that declare a role. */
export function roleOption(name: string, role: DeclaredRole): string {
  const word = `${name}=${role}`
  return `--role ${/^[\w.,=-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`}`
}
