// Finds the inputs that a record or a row is about, and tells how much of each it holds.

import { fieldOf, idFinder, type RecordText } from '../tap/record-fields.ts'
import { InputGroup, indexed, type Sought } from './input-group.ts'
import { keepsValue } from './kept-values.ts'
import { contentOf, fieldValuesOf, hasValue } from './plain-values.ts'
import { wrappedValueFinder } from './wrapped-values.ts'

/** A shorter value is found by chance. */
const ID_LENGTH_MIN = 5

/** One input in an output. */
export interface Mention<Input> {
  /** It is one of these, which the output does not tell apart. */
  readonly inputs: readonly Input[]
  /** `part`: more than the id, such as some fields, the offset, or bytes that cannot be read. */
  readonly holds: 'whole' | 'part' | 'id'
}

/** `bys` are the fields that are known to hold ids. Only the surest kind of match counts for an output. */
export function mentionFinder<Input extends Sought>(
  all: readonly Input[],
  bys: readonly string[] = [],
): (output: RecordText) => Mention<Input>[] {
  const byValue = indexed(all, ({ value }) => (value ? [value] : []))
  const byKey = indexed(all, ({ key }) => (key ? [key] : []))
  const byField = indexed(all, (text) => [...fieldValuesOf(text), text.key ?? ''])
  const byKnownId = indexed(all, (text) => bys.flatMap((by) => fieldOf(text, by) ?? []))
  const isUnique = (id: string): boolean =>
    byField.get(id)?.every(({ text }, _, [first]) => text?.value === first?.text?.value) === true
  const idsIn = idFinder(
    new Set([...byField.keys()].filter((id) => id.length >= ID_LENGTH_MIN && isUnique(id))),
  )
  const wrappedIn = wrappedValueFinder([...byValue.keys()])
  const groups = new Map<unknown, InputGroup<Input>>()
  const groupOf = (id: unknown, inputs: () => readonly Input[]): InputGroup<Input> => {
    const group = groups.get(id) ?? new InputGroup(inputs())
    groups.set(id, group)
    return group
  }
  return (output) => {
    const { values } = contentOf(output)
    const copiesIn = (value: string): InputGroup<Input>[] => {
      const same = (value === output.value || value.length >= ID_LENGTH_MIN) && byValue.get(value)
      if (same) return [groupOf(same, () => same)]
      return wrappedIn(value).map((texts) =>
        groupOf(texts, () => [...texts].flatMap((it) => byValue.get(it) ?? [])),
      )
    }
    for (const value of values) {
      const copies = copiesIn(value)
      if (copies[0])
        return copies.map((each) => ({ inputs: each.withKeyIn(values).inputs, holds: 'whole' }))
    }
    const mentionsOf = (ids: Iterable<string>, index: Map<string, Input[]>): Mention<Input>[] => {
      const found = [...ids].flatMap((id): Mention<Input>[] => {
        const listed = index.get(id)
        if (listed === undefined) return []
        const group = groupOf(listed, () => listed).withKeyIn(values)
        const { inputs } = group
        const whole = group
          .candidatesFor(output, id)
          .filter((each) => isWhole(output, each, id) || pointsAt(output, each))
        if (whole[0]) return [{ inputs: whole, holds: 'whole' }]
        return inputs[0] ? [{ inputs, holds: hasMore(output, inputs[0], id) ? 'part' : 'id' }] : []
      })
      return [...new Map(found.reverse().map((each) => [each.inputs[0], each])).values()]
    }
    const ids = new Set(idsIn({ ...output, value: [...values].join('\n') }))
    const byId = mentionsOf(
      [...ids].sort((a, b) => b.length - a.length),
      byField,
    )
    if (byId[0]) return byId
    const byOwnKey = mentionsOf([output.key ?? ''], byKey)
    return byOwnKey[0] ? byOwnKey : mentionsOf(values, byKnownId)
  }
}

/** The names of the fields may differ, as those of columns do. A counter may be left to the id that ends with it. */
function isWhole(output: RecordText, { text }: Sought, id: string): boolean {
  const isKept = (value: string): boolean =>
    `-${id}`.endsWith(`-${value}`) || hasValue(output, value)
  return !!text && (fieldValuesOf(text).every(isKept) || keepsValue(output.value, text.value))
}

/** With its topic, partition and offset, a record can be fetched again. */
function pointsAt(output: RecordText, { located }: Sought): boolean {
  if (located === undefined) return false
  const { values } = contentOf(output)
  return [located.topic, located.partition, located.record.offset].every((it) =>
    values.has(`${it}`),
  )
}

function hasMore(output: RecordText, { text, located }: Sought, id: string): boolean {
  const { values, opaque } = contentOf(output)
  const kept = (text ? fieldValuesOf(text) : []).filter((each) => values.has(each))
  // The key and the id in the value may differ, and both are only ids.
  const [ownId = id] = id === text?.key ? kept.filter((it) => it.length >= ID_LENGTH_MIN) : []
  const position = located && [located.partition, located.record.offset]
  return (
    opaque.length > 0 ||
    kept.some((each) => ![id, ownId, text?.key].some((it) => `-${it}`.endsWith(`-${each}`))) ||
    position?.every((each) => values.has(String(each))) === true
  )
}
