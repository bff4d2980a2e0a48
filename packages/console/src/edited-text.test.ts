// Edits in a text field, which shows each line end as `\n`, against the same edits of the exact text.
import * as fc from 'fast-check'
import t from 'tap'
import { afterInput, editedTextOf, exactText } from './edited-text.ts'

// Something follows a lone `\r`, so that it does not join the next `\n`.
const units = fc
  .array(fc.constantFrom<string[]>(['a'], ['b'], ['\n'], ['\r\n'], ['\r', 'c']), { maxLength: 20 })
  .map((it) => it.flat())
const edit = fc.tuple(fc.nat(20), fc.nat(3), fc.stringMatching(/^[XY]{1,2}$|^$/))
const shownOf = (all: readonly string[]): string =>
  all.map((it) => it.replace(/\r\n?/, '\n')).join('')

t.test('typing and deleting change no other line end', async () => {
  await fc.assert(
    fc.property(units, fc.array(edit, { maxLength: 5 }), (start, edits) => {
      const original = editedTextOf(start.join(''))
      let [expected, text] = [start, original]
      for (const [place, removed, typed] of edits) {
        const at = place % (expected.length + 1)
        expected = expected.toSpliced(at, removed, ...typed)
        text = afterInput(original, text, shownOf(expected), at + typed.length)
      }
      return exactText(text) === expected.join('')
    }),
    { numRuns: 2_000 },
  )
})

t.test('a new line ends as all others do, and an undone edit leaves nothing', async (t) => {
  const after = (exact: string, ...inputs: string[]): string => {
    const original = editedTextOf(exact)
    return exactText(
      inputs.reduce((text, it) => afterInput(original, text, it, it.length), original),
    )
  }
  t.equal(after('a\r\nb', 'a\nb\nc'), 'a\r\nb\r\nc')
  t.equal(after('a\r\nb\rc', 'a\nb\nc\nd'), 'a\r\nb\rc\nd')
  t.equal(after('a\r\nb\rc', 'x\nb\ny'), 'x\r\nb\ry')
  t.equal(after('a\r\nb\rc', '', 'a\nb\nc'), 'a\r\nb\rc')
})

t.test('an unchanged line keeps its end through a cut, an undo and a paste', async (t) => {
  const original = editedTextOf('a\r\nb\nc\r\nd')
  const after = (...inputs: string[]): string =>
    exactText(inputs.reduce((text, it) => afterInput(original, text, it, it.length), original))
  t.equal(after('x\nb\nc\nd', '', 'x\nb\nc\nd'), 'x\r\nb\nc\r\nd')
  t.equal(after('new\na\nb\nc\ne'), 'new\na\r\nb\nc\r\ne')
  t.equal(after('b\nc\na\ne'), 'b\nc\r\na\r\ne')
  t.equal(after('', 'c\nb\n'), 'c\r\nb\n')
})
