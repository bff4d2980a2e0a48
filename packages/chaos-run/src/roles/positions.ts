// Finds the input that an output names only by its topic, partition and offset.

import type { Located } from '../facts/evidence.ts'
import type { RecordText } from '../tap/record-fields.ts'
import { contentOf } from './plain-values.ts'

/** Each pair of an output's numbers is tried. */
const NUMBERS_MAX = 16
/** After the topic, as in `orders-2@17` and `orders [2] at offset 17`. */
const IN_TEXT = /^\D{1,16}(\d+)\D{1,16}(\d+)/

/** Returns a function that lists the inputs whose position an output may have. */
export function positionFinder<Input extends { readonly located?: Located }>(
  inputs: readonly Input[],
): (output: RecordText) => Input[] {
  const topics = new Set(inputs.flatMap(({ located }) => located?.topic ?? []))
  const byPosition = new Map(
    inputs.map((it) => [
      `${it.located?.topic} ${it.located?.partition} ${it.located?.record.offset}`,
      it,
    ]),
  )
  return (output) => {
    const values = [...contentOf(output).values]
    const numbers = values.filter((each) => /^\d+$/.test(each)).slice(0, NUMBERS_MAX)
    const pairs = numbers.flatMap((partition) =>
      numbers.flatMap((offset) =>
        offset === partition && numbers[1] ? [] : `${partition} ${offset}`,
      ),
    )
    return [...topics].flatMap((topic) => {
      const positions = values.includes(topic)
        ? pairs
        : values.flatMap(
            (it) =>
              IN_TEXT.exec(it.split(topic)[1] ?? '')
                ?.slice(1)
                .join(' ') ?? [],
          )
      return [...new Set(positions)].flatMap((each) => byPosition.get(`${topic} ${each}`) ?? [])
    })
  }
}
