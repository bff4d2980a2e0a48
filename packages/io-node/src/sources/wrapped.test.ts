// The wrappers and replacements of clocks and chance beside mocks and frozen built-ins, each in a process of its own.
import { execFileSync } from 'node:child_process'
import t from 'tap'

function printed(program: string, ...flags: string[]): string {
  const imports = `import { wrapSources } from '${new URL('./wrapped.ts', import.meta.url)}'
    import { callWithSources } from '${new URL('./swapped.ts', import.meta.url)}'`
  const words = [...flags, '--no-warnings', '--input-type=module', '-e', `${imports}\n${program}`]
  return execFileSync(process.execPath, words, { encoding: 'utf8' }).trim()
}

t.test('a mock that was restored stays in no named import', async (t) => {
  const program = `import crypto, { getCiphers, generatePrimeSync } from 'node:crypto'
    import { mock } from 'node:test'
    wrapSources()
    mock.method(crypto, 'generatePrimeSync', () => 'mocked')
    mock.method(crypto, 'getCiphers', () => 'mocked')
    wrapSources()
    mock.restoreAll()
    console.log(typeof generatePrimeSync(16), typeof getCiphers())`
  t.equal(printed(program), 'object object')
})

t.test('frozen built-ins stay as they are', async (t) => {
  const program = `const before = Date
    console.log(callWithSources({}, () => typeof new Date(0)), Date === before)`
  t.equal(printed(program, '--frozen-intrinsics'), 'object true')
})
