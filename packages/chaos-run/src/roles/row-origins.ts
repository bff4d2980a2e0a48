// Leads from a stored row back to the inputs that it was written for. A dead letter holds the input, and not the row.

import { isStore } from '@actorlog/chaos/plan'
import { type ApplicationEvidence, type Located, onceForEach } from '../facts/evidence.ts'
import type { StoredRecord } from '../tap/final-logs.ts'
import { idFinder } from '../tap/record-fields.ts'
import { type Input, inputsOf } from './traffic.ts'

/** Finds the records and the requests whose id a row has. */
export const originFinder: (evidence: ApplicationEvidence) => (row: Located) => readonly Input[] =
  onceForEach((evidence) => {
    const records = new Map<StoredRecord, Input[]>()
    const requests = new Map<string, Input>()
    for (const input of inputsOf(evidence)) {
      if (typeof input.id === 'string') requests.set(input.id, input)
      for (const { topic, record } of input.hops.flatMap(({ match }) => match.outputs))
        if (isStore(topic)) records.set(record, [...(records.get(record) ?? []), input])
    }
    const idsIn = idFinder(new Set(requests.keys()))
    return ({ record }) =>
      records.get(record) ?? idsIn(record.text).flatMap((id) => requests.get(id) ?? [])
  })
