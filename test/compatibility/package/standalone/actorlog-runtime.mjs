// The runtime, installed alone: its generator writes a codec, and an actor answers from a worker thread.
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { mkdirSync, writeFileSync } from 'node:fs'
import { ThreadSystem } from '@actorlog/runtime'

mkdirSync('src')
writeFileSync('src/package.json', '{ "type": "module" }')
writeFileSync(
  'src/double.protocol.ts',
  'export interface DoubleProtocol {\n  double(message: { value: number }): { value: number }\n}\n',
)
writeFileSync(
  'src/double.ts',
  `import { type Actor, actorKind } from '@actorlog/runtime'
import type { DoubleProtocol } from './double.protocol.ts'
import { doubleCodec } from './generated/double.codec.ts'

const create = (): Actor<DoubleProtocol> => ({
  receive: (message, context) => context.reply(message.replyTo, { value: 2 * message.value }),
})
export const double = actorKind<DoubleProtocol, undefined>({ name: 'double', create, codec: doubleCodec })
export const kinds = [double]
`,
)
execFileSync('node_modules/.bin/actorlog-codecs', ['.'], { stdio: 'inherit' })
const flags = ['--strict', '--module', 'nodenext', '--rewriteRelativeImportExtensions']
execFileSync(process.argv[2], [...flags, 'src/double.ts'], { stdio: 'inherit' })

const kinds = new URL('./src/double.js', import.meta.url)
const { double } = await import(kinds.href)
const system = await ThreadSystem.start({ kinds, threads: [{ name: 'only' }] })
const ref = await system.spawn(double, undefined, { on: 'only' })
assert.deepEqual(await system.ask(ref, { type: 'double', value: 21 }), { value: 42 })
await system[Symbol.asyncDispose]()
