// The forms of a shape after changes that must not matter: other names, and other ways to keep a dead letter.
import { pickerOf, type Shape } from './shape.ts'

/** Each shape gets other names. One with a path for failures also gets another form of letter, and a table for it. */
export function changedFormsOf(shape: Shape, seed: number): Shape[] {
  const pick = pickerOf(seed)
  const hasFailurePath = shape.onFailure !== 'exit' || shape.bug === 'logs-id'
  if (!hasFailurePath) return [renamed(shape, pick('names', 'other', 'misleading', 'misleading'))]
  const inTable: Shape = {
    ...renamed(shape, pick('names of table', 'usual', 'misleading')),
    letters: pick('table of letters', 'table', 'columns'),
  }
  return [
    renamed(shape, 'misleading'),
    { ...renamed(shape, 'other'), letters: pick('letters', 'keyless', 'wrapped', 'encoded') },
    ...(shape.tables === 'none' ? [] : [inTable]),
  ]
}

function renamed(shape: Shape, names: Shape['names']): Shape {
  if (names === 'usual' || shape.tables === 'none') return { ...shape, names }
  const [table, side] = names === 'other' ? ['Zahlung', 'neben'] : ['failed_events', 'dlq']
  return { ...shape, names, table, side }
}
