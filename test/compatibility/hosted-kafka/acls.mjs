// Turns the table of ACLs in deploying.md into ACLs, so that a user has what the manual gives and nothing else.
import { readFileSync } from 'node:fs'

const EXAMPLE_NAMES = /account|revenue|ledger/
const TYPES = { topic: 'topic', group: 'group', transactional: 'transactional-id' }

/** The rows that name their resources in words. */
const IN_WORDS = {
  'its inputs': ({ inputs }) => inputs.map((input) => ['topic', input]),
  'the cluster': () => [['cluster', 'kafka-cluster']],
  'its tables': ({ tables = [] }) => tables.map((table) => ['topic', table]),
  'that topic': ({ name }) => [['topic', name]],
  "that processor's group, its inputs and its repartition topic": ({ name, inputs }) => [
    ['group', name],
    ...[...inputs, `${name}-repartition`].map((topic) => ['topic', topic]),
  ],
}

/** `uses` has, for entries of the column "To", a list of names or of `{ name, inputs }`. */
export function aclsFor(manual, user, uses) {
  const rows = rowsOf(manual)
  return Object.entries(uses).flatMap(([purpose, subjects]) => {
    const own = rows.filter((row) => row.purpose === purpose)
    if (own.length === 0) throw new Error(`The manual has no ACLs to '${purpose}'.`)
    return subjects.flatMap((subject) =>
      own.flatMap((row) => aclsOf(row, user, subject.name ? subject : { name: subject })),
    )
  })
}

function rowsOf(manual) {
  const [table] = readFileSync(manual, 'utf8').match(/^\| To \| Resource \|.*\n(\|.*\n)+/m)
  let purpose
  return table
    .trim()
    .split('\n')
    .slice(2)
    .map((line) => {
      const [, to, resource, operations] = line.split('|').map((cell) => cell.trim())
      purpose = to || purpose
      // What follows a semicolon is needed only in some cases.
      const needed = operations.split(';')[0].split(', ')
      return { purpose, resource: resource.split(', for [')[0], operations: needed }
    })
}

function aclsOf({ resource, operations }, user, subject) {
  const resources =
    IN_WORDS[resource]?.(subject) ??
    resource
      .match(/(?<=\s`)[^`]+/g)
      .map((name) => [
        TYPES[resource.match(/^\w+?(?=s? )/)],
        name.replace(EXAMPLE_NAMES, subject.name),
      ])
  return resources.flatMap(([resourceType, name]) =>
    operations.map((operation) => ({
      principal: `User:${user}`,
      operation: operation.replace(/\B[A-Z]/, '-$&').toLowerCase(),
      resourceType,
      resourceName: name.replace(/\*$/, ''),
      pattern: name.endsWith('*') ? 'prefixed' : 'literal',
    })),
  )
}
