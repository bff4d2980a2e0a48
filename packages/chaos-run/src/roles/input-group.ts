// Inputs that share a key, an id or a value. They may be most of a run, so no output is compared with each of them.

import type { Located } from '../facts/evidence.ts'
import type { RecordText } from '../tap/record-fields.ts'
import { wordsOf } from './kept-values.ts'
import { contentOf, fieldValuesOf } from './plain-values.ts'

/** A smaller group is not worth an index. */
const INDEXED_MIN = 16

/** A record or a request. */
export interface Sought {
  readonly text: RecordText | undefined
  readonly located?: Located | undefined
}

/** Builds its indexes when they are first needed. */
export class InputGroup<Input extends Sought> {
  readonly inputs: readonly Input[]
  #byKey: Map<string, InputGroup<Input>> | undefined
  #byWord: Map<string, Input[]> | undefined

  constructor(inputs: readonly Input[]) {
    this.inputs = inputs
  }

  /** The inputs whose key is among these values, or all inputs if there is none. */
  withKeyIn(values: ReadonlySet<string>): InputGroup<Input> {
    if (this.inputs.length < 2) return this
    this.#byKey ??= new Map(
      [...indexed(this.inputs, ({ key }) => [key ?? ''])].map(([key, own]) => [
        key,
        new InputGroup(own),
      ]),
    )
    const found = [...values].flatMap((each) => this.#byKey?.get(each) ?? [])
    return found[1] ? new InputGroup(found.flatMap(({ inputs }) => inputs)) : (found[0] ?? this)
  }

  /** The inputs that an output with this id may hold whole: it has their rarest word, or their offset. */
  candidatesFor(output: RecordText, id: string): readonly Input[] {
    const { values, binary } = contentOf(output)
    if (this.inputs.length < INDEXED_MIN || binary[0]) return this.inputs
    this.#byWord ??= byRarestWord(this.inputs)
    const words = new Set(['', ...[id, ...values].flatMap(wordsOf)])
    return [...new Set([...words].flatMap((word) => this.#byWord?.get(word) ?? []))]
  }
}

function byRarestWord<Input extends Sought>(inputs: readonly Input[]): Map<string, Input[]> {
  // Databases spell a boolean in other ways.
  const wordsIn = (text: RecordText): string[] =>
    fieldValuesOf(text).flatMap((it) => (it === 'true' || it === 'false' ? [] : wordsOf(it)))
  const all = indexed(inputs, wordsIn)
  const countOf = (word: string): number => all.get(word)?.length ?? 0
  return indexed(inputs, (text, { located }) => [
    wordsIn(text).sort((a, b) => countOf(a) - countOf(b))[0] ?? '',
    ...(located ? [`${located.record.offset}`] : []),
  ])
}

/** Lists each input under each of its keys. */
export function indexed<Input extends Sought>(
  inputs: readonly Input[],
  keysOf: (text: RecordText, input: Input) => readonly string[],
): Map<string, Input[]> {
  const index = new Map<string, Input[]>()
  for (const input of inputs)
    for (const key of new Set(input.text ? keysOf(input.text, input) : []))
      if (index.get(key)?.push(input) === undefined) index.set(key, [input])
  return index
}
