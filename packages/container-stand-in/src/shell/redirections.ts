// Gives a command the input and output that its redirections name.
import { Readable } from 'node:stream'
import type { Redirection } from 'unbash'
import { Refusal } from '../decisions/errors.ts'
import { type Process, pathIn, type Write } from './process.ts'
import { type Expansion, textOf } from './words.ts'

/** Undefined if the redirection fails, which is then said on stderr. */
export async function redirected(
  process: Process,
  redirection: Redirection,
  from: Expansion,
): Promise<Process | undefined> {
  const { machine } = process
  const reading = (data: string | Buffer): Process => ({
    ...process,
    stdin: Readable.from([Buffer.from(data)]),
  })
  if (redirection.type === 'HereDoc') {
    const { body, delimiter } = redirection
    const value = delimiter?.quoted ? body.text : body.text.replace(/\\(?:([\\$`])|\n)/g, '$1')
    const text = await textOf({ value, parts: body.parts }, from)
    return reading(redirection.operator === '<<-' ? text.replace(/^\t+/gm, '') : text)
  }
  const { operator, descriptor } = redirection
  const target = await textOf(redirection.target ?? { value: '' }, from)
  if (operator === '<<<') return reading(`${target}\n`)
  const path = pathIn(process, target)
  const failed = (why: string): undefined => void process.stderr(`sh: ${target}: ${why}\n`)
  // Bash opens a connection for such a path, which wait strategies use to check a port.
  const [, host, port] = /^\/dev\/tcp\/([^/]+)\/(\d+)$/.exec(path) ?? []
  if (host !== undefined)
    return machine.accepts(host, Number(port))
      ? connected(process, operator, path)
      : failed('Connection refused')
  if (operator === '<') {
    const content = machine.read(path)
    return content === undefined ? failed('No such file or directory') : reading(content)
  }
  const number = descriptor?.type === 'FileDescriptor' ? descriptor.value : 1
  if (operator.startsWith('<') || number > 2 || (operator === '>&' && !/^[12]$/.test(target)))
    throw new Refusal(`the redirection ${number}${operator}${target}`)
  const write = writerOf(
    process,
    operator === '>&' ? `/dev/fd/${target}` : path,
    operator.endsWith('>>'),
  )
  if (operator.startsWith('&')) return { ...process, stdout: write, stderr: write }
  return number === 2 ? { ...process, stderr: write } : { ...process, stdout: write }
}

/** Port checks send nothing or an empty line, and read nothing. */
function connected(process: Process, operator: string, path: string): Process {
  const refuse = (): never => {
    throw new Refusal(`data through ${path}`, 'connect from the test to the published port')
  }
  if (operator.startsWith('<')) return { ...process, stdin: new Readable({ read: refuse }) }
  return { ...process, stdout: (data) => /^\n?$/.test(String(data)) || refuse() }
}

function writerOf({ machine, stdout, stderr }: Process, path: string, appends: boolean): Write {
  if (path === '/dev/null') return () => {}
  if (path === '/dev/stdout' || path === '/dev/fd/1') return stdout
  if (path === '/dev/stderr' || path === '/dev/fd/2') return stderr
  if (/^\/(dev|proc)\//.test(path)) throw new Refusal(`a write to ${path}`)
  machine.write(path, '', appends ? 'append' : 'replace')
  return (data) => machine.write(path, data, 'append')
}
