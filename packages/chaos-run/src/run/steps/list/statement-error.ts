// Finds code that survives a lost connection, and ignores an error of the database, as if it were a duplicate key.
import { atCall } from '../dangers.ts'
import { atEachCall, moment, own } from '../moments.ts'
import { calls } from '../needs.ts'
import type { BatteryStep, Need, Obstacle, Subject } from '../step.ts'

function whyOpaque({ opaqueDatabases = [] }: Subject): Obstacle | undefined {
  if (opaqueDatabases.length === 0) return undefined
  const reason = `the connections to ${opaqueDatabases.join(' and ')} use TLS or compression`
  return { reason, gap: `errors of statements, since ${reason}` }
}

function whySkipped({ skippedStatements = [] }: Subject): Obstacle | undefined {
  if (skippedStatements.length === 0) return undefined
  const where = skippedStatements.join(', and ')
  return {
    reason: `statements ${where} cannot be made to fail`,
    gap: `errors of statements ${where}`,
  }
}

const sendsStatements: Need = (subject) =>
  subject.hasStatements
    ? undefined
    : (whyOpaque(subject) ??
      whySkipped(subject) ?? { reason: 'no proxy has recognized a statement of a database' })

export const statementError: BatteryStep = {
  name: 'statement-error',
  summary:
    'The database returns [an error](faults.md#fail-service-statement) for each statement for an input in turn. A send that follows is held back as in `service-outage`.',
  needs: [calls, sendsStatements],
  isQuick: true,
  holdsFailureSends: true,
  danger: atCall('the database returned an error for a statement of an input'),
  moments: (subject) =>
    atEachCall(subject, (call, skip) =>
      moment(`an error for the first statement from ${call}`, 1, {
        ...own(subject, 'fail-service-statement', { skip }),
        for: 100,
      }),
    ),
  gaps: (subject) => [whyOpaque(subject) ?? false, whySkipped(subject) ?? false],
}
