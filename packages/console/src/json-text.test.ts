// The JSON view against generated documents, which are written with any escapes and any space.
import * as fc from 'fast-check'
import t from 'tap'
import { isJson, jsonLines, jsonTokens } from './json-text.ts'

const options = { numRuns: 300 }
const textOf = (tokens: readonly { text: string }[]) => tokens.map((it) => it.text).join('')
const indented = (json: string) =>
  jsonLines(json)
    .map(({ depth, tokens }) => '  '.repeat(depth) + textOf(tokens))
    .join('\n')

/** A value as it is written, and as it is to be shown. */
type Pair = readonly [written: string, shown: string]
const space = fc.constantFrom('', '', ' ', '\r\n\t')
const letter = fc
  .tuple(fc.constantFrom(...'a&<\'"\\/:,{}[] \n\tüu日😀'), fc.nat(3))
  .map(([it, way]): Pair => {
    const shown = JSON.stringify(it).slice(1, -1)
    const digits = it.split('').map((unit) => unit.charCodeAt(0).toString(16).padStart(4, '0'))
    const [lower, upper] = [digits, digits.map((each) => each.toUpperCase())]
    const ways = [
      shown,
      shown.replace('/', '\\/'),
      `\\u${lower.join('\\u')}`,
      `\\u${upper.join('\\u')}`,
    ]
    return [ways[way] ?? '', shown]
  })
const joined = (pairs: readonly Pair[], side: 0 | 1, by = '') =>
  pairs.map((it) => it[side]).join(by)
const string = fc
  .array(letter, { maxLength: 4 })
  .map((all): Pair => [`"${joined(all, 0)}"`, `"${joined(all, 1)}"`])
const word = fc
  .constantFrom('9007199254740993', '1.10', '-0', '1E+400', 'null', 'true')
  .map((it): Pair => [it, it])
const around = (items: fc.Arbitrary<Pair>, open: string, close: string) =>
  fc
    .tuple(fc.array(items, { maxLength: 3 }), space)
    .map(
      ([all, gap]): Pair => [
        open + gap + joined(all, 0, `${gap},${gap}`) + close,
        all.length === 0
          ? open + close
          : `${open}${`\n${joined(all, 1, ',\n')}`.replaceAll('\n', '\n  ')}\n${close}`,
      ],
    )
const { value } = fc.letrec<{ value: Pair }>((tie) => {
  const name = fc.oneof(string, fc.constant<Pair>(['"same"', '"same"']))
  const member = fc
    .tuple(name, space, tie('value'))
    .map(([key, gap, it]): Pair => [`${key[0]}${gap}:${gap}${it[0]}`, `${key[1]}: ${it[1]}`])
  const nested = [around(tie('value'), '[', ']'), around(member, '{', '}')]
  return { value: fc.oneof({ maxDepth: 4 }, string, word, ...nested) }
})

t.test('JSON is indented and decoded; numbers and duplicate keys stay as written', async (t) => {
  for (const [written, shown] of await fc.sample(value, options)) {
    t.equal(indented(written), shown)
    t.strictSame(JSON.parse(textOf(jsonTokens(written))), JSON.parse(written))
  }
})

t.test('each beginning of JSON is shown as JSON, and other text is not', async (t) => {
  const json = '{"a\\u0026": [1.5e3, "\\"\\ud83d\\ude00", true, {}], "b": null}'
  for (let max = 1; max <= json.length; max++) {
    t.ok(isJson(json, max), `${max}`)
    t.ok(indented(json.slice(0, max)).startsWith('{'))
  }
  for (const text of ['', 'C:\\u0026', '[INFO] a line of a log', '{"a":1} and more text'])
    t.strictSame([isJson(text, 100), isJson(text, 15)], [false, false], text)
})

t.test('what cannot be seen stays an escape', async (t) => {
  const json = '"\\u202e\\u0000\\u007f\\u200b\\ud83d\\u2028"'
  t.equal(indented(json), json)
})

t.test('a line that opens an object or array knows its end and its members', async (t) => {
  const lines = jsonLines('{"a":[1,[],"x"],"b" :true}')
  t.strictSame(
    lines.flatMap(({ fold }, at) => (fold ? [[at, fold.end, fold.members]] : [])),
    [
      [0, 7, 2],
      [1, 5, 3],
    ],
  )
  t.strictSame(
    lines.flatMap((it) => it.tokens.map(({ kind }) => kind)).filter((it) => it !== 'plain'),
    ['name', 'number', 'string', 'name', 'literal'],
  )
  t.equal(jsonLines('['.repeat(30_000) + ']'.repeat(30_000)).length, 59_999)
})
