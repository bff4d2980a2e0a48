// W13: all brokers see the same cluster at the same metadata offset.
import type { Invariant } from './invariant.ts'

/** Images kept for comparison, by offset; beyond it the oldest are dropped. */
const OFFSETS_MAX = 1000

/** The metadata image is a function of the offset, on any broker and at any time. */
export const metadataMatching: Invariant = {
  id: 'W13',
  name: 'metadata-matching',
  promise: 'all brokers have the same metadata at the same offset of the metadata log',
  watch: (scene, found) => {
    const images = new Map<number, { readonly broker: number; readonly text: string }>()
    return {
      image(view) {
        const { broker, endOffset } = view
        const known = images.get(endOffset)
        const text = view.text()
        if (known === undefined) {
          images.set(endOffset, { broker, text })
          if (images.size > OFFSETS_MAX) images.delete(images.keys().next().value as number)
        } else if (known.text !== text && !scene.isQuorumForgetful) {
          const [was, is] = firstDifference(known.text, text)
          const sentence = `at metadata offset ${endOffset}, broker ${known.broker} has '${was}', but broker ${broker} has '${is}'`
          found({ sentence, broker, offset: endOffset })
        }
      },
    }
  },
}

function firstDifference(one: string, other: string): readonly [string, string] {
  let at = 0
  while (one[at] === other[at]) at++
  const from = Math.max(0, at - 20)
  return [one.slice(from, at + 40), other.slice(from, at + 40)]
}
