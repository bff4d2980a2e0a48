// Gathers the inputs whose traces are looked for in a database.

import type { ApplicationEvidence } from '../facts/evidence.ts'
import { isInternalTopic } from '../facts/internal-topics.ts'
import { type Addend, addendsOf } from '../facts/totals.ts'
import { idFinder } from '../tap/record-fields.ts'
import type { Given } from './findings.ts'
import type { Inputs } from './id-places.ts'

/** `before` has, for each start, the names of the inputs up to then. Only the inputs that `counts` takes are given. */
export function givenBy(
  wholes: readonly ApplicationEvidence[],
  before: readonly ReadonlySet<string>[],
  counts: (input: Addend) => boolean = () => true,
): Given {
  const addends = addendsOf(wholes).filter(counts)
  const sure = addends.filter(({ state }) => state !== 'unknown')
  const inputs = [...new Set(sure.map(({ source }) => source))].map((name): Inputs => {
    const own = sure.filter(({ source }) => source === name)
    const texts = own.flatMap(({ text }) => text ?? [])
    return { name, texts, ...(own.every(isRequest) && { by: 'key' }) }
  })
  const isFed = !addends.every(isRequest)
  return {
    inputs: isFed ? inputs : [...inputs, ...withOwnIds(wholes, addends)],
    addends: before.map((names) => addends.filter(({ name }) => !names.has(name))),
    jobInterval: wholes[0]?.plan.jobInterval ?? 0,
    topicsWith: (ids) => topicsWith(wholes, ids),
  }
}

function topicsWith(wholes: readonly ApplicationEvidence[], ids: ReadonlySet<string>): string[] {
  const idsIn = idFinder(ids)
  const sends = wholes.flatMap(({ history }) => history.sends.all)
  return [...new Set(sends.map(({ topic }) => topic))].filter((topic) => {
    const records = sends.flatMap((send) => (send.topic === topic ? send.records : []))
    return 2 * new Set(records.flatMap(({ text }) => idsIn(text))).size > ids.size
  })
}

function isRequest({ located }: Addend): boolean {
  return located === undefined
}

/** The topics whose records have no id of a request. The application may have given them the id of their row. */
function withOwnIds(wholes: readonly ApplicationEvidence[], requests: readonly Addend[]): Inputs[] {
  const idsIn = idFinder(new Set(requests.map(({ name }) => name)))
  const topics = new Set(wholes.flatMap(({ history }) => history.sends.all.map((it) => it.topic)))
  return [...topics].flatMap((name) => {
    const records = wholes[0]?.logs.ofTopic(name).flatMap((log) => log.records) ?? []
    const texts = records.flatMap(({ text }) => text ?? [])
    const hasOwnIds = texts.length > 0 && texts.every((text) => idsIn(text).length === 0)
    return hasOwnIds && !isInternalTopic(name) ? [{ name, texts, isOutput: true }] : []
  })
}
