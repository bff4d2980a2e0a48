// The shapes that are built on `actorlog/actors`.
import { PLAIN, pickerOf, type Shape } from './shape.ts'

/** Those of even seeds are sound. */
export function libraryShapeOf(seed: number): Shape {
  const pick = pickerOf(seed)
  const library = pick(
    'library',
    'entity',
    'entity',
    'workflow',
    'workflow',
    'processor',
    'durable',
  )
  const isKind = library === 'entity' || library === 'workflow'
  const output = library === 'workflow' ? 'api' : pick('output', 'topic', 'api')
  const planted =
    output === 'api' ? pick('bug', 'repeats', 'swallows', 'early', 'throws') : 'throws'
  return {
    ...{ ...PLAIN, library, output, brokers: pick('brokers', 1, 1, 1, 3) },
    bug: seed % 2 === 0 ? 'none' : planted,
    input: isKind ? pick('input', 'topic', 'topic', 'http') : 'topic',
    connections: 'each',
    // Two instances of a durable actor would fence each other.
    instances: library === 'durable' ? 1 : pick('instances', 1, 1, 2),
    onFailure: pick('failure', 'exit', 'exit', 'dead-letter'),
    retries: 2,
    workMs: isKind ? pick('timer', 0, 0, 2_000) : 0,
    sharesKeys: library === 'processor' && pick('keys', false, true),
  }
}
