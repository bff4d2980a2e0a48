// A comment may have any bytes in every file that has comments, and a value may not.
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { readTextFile, withoutPemComments } from '@actorlog/user-io/input'
import t from 'tap'
import { readClientProperties, readJavaProperties } from '../connection/properties-file.ts'
import { readPlan } from '../partitions/plan-file.ts'
import { plainPartsOf } from '../schemas/proto-flags.ts'
import { readSubject } from '../sim/scenario-file.ts'
import { contentOf } from '../start/config-content.ts'
import { readServerProperties } from '../start/server-properties.ts'

const folder = t.testdir()
let files = 0

/** Each character of `text` is one byte of the file. */
function written(text: string, extension = 'properties'): string {
  const path = join(folder, `${files++}.${extension}`)
  writeFileSync(path, text, 'latin1')
  return path
}

t.test('a comment of a properties file may have any bytes', async (t) => {
  const comments = ['# f\xfcr', ' \t! \x95\x5c', '#\0', '\xef\xbb\xbf# f\xfcr', '# C:\\users \x85']
  for (const comment of comments) {
    const path = written(`${comment}\r\nname=gr\xc3\xb6\xc3\x9fe\r\n`)
    t.same(readClientProperties(path, t.fail), [['name', 'größe']])
    t.same(readJavaProperties(path, t.fail), [['name', 'größe']])
    t.same([...readServerProperties(path, t.fail).settings], [['name', 'größe']])
  }
})

t.test('a value that only looks like a comment is refused, with its line', async (t) => {
  for (const value of ['b=1 # f\xfcr', 'b=\\\n  # f\xfcr', 'f\xfcr=1']) {
    const text = `# f\xfcr\n\na=1\n${value}`
    const message = new RegExp(`line ${text.split('\n').length} is not UTF-8`)
    t.throws(() => readClientProperties(written(text), t.fail), { message })
  }
})

t.test('so it is in a configuration file and in a scenario', async (t) => {
  const read = (text: string, extension: string) => contentOf(written(text, extension), {}, t.fail)
  t.same(await read("# f\xfcr\nname: it's # f\xfcr\n", 'yaml'), { name: "it's" })
  t.same(await read('/* f\xfcr\n */ {"name":"a"} // it\'s f\xfcr', 'json'), { name: 'a' })
  t.same(await read("// f\xfcr\nexport default { name: 'a' }", 'mjs'), { name: 'a' })
  const refused = { message: /line 2 is not UTF-8/ }
  for (const text of ['name: |\n  # f\xfcr\n', '\nname: "a # f\xfcr"', '\nname: a#f\xfcr'])
    await t.rejects(read(text, 'yaml'), refused)
  await t.rejects(read('\n{"name":"http://f\xfcr"}', 'json'), refused)
  await t.rejects(read('export default { name: `\n//f\xfcr` }', 'mjs'), refused)
  const scenario = written('# f\xfcr\nname: quiet\nworkloads: []\n', 'yaml')
  t.match(await readSubject(scenario, t.fail), { name: 'quiet' })
})

t.test('so it is in Protobuf, in a plan and in PEM', async (t) => {
  const proto = (text: string) => plainPartsOf({ proto: written(text, 'proto') })?.value?.message
  t.equal(proto('// "f\xfcr\nsyntax = "proto3"; /* f\xfcr\n f\xfcr */ message M {}'), 'M')
  t.throws(() => proto('/*\n*/ option go_package = "a//f\xfcr"; message M {}'), /line 2 is not/)
  const plan = written('// f\xfcr\n{"topics":[{"topic":"a"}]}', 'json')
  t.same(readPlan(plan, t.fail).topics, ['a'])
  const pem = (content: string) =>
    readTextFile(
      written(`Z\xfcrich\n-----BEGIN A-----\n${content}\n-----END A-----\n`),
      withoutPemComments,
    )
  t.match(pem('AA=='), /\nAA==\n/)
  t.throws(() => pem('\xfc'), /line 3 is not UTF-8/)
})
