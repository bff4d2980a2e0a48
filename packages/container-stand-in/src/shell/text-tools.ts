// The commands that print and filter text, with the options that port checks and lines around Kafka's scripts use.

import { StringDecoder } from 'node:string_decoder'
import { type ParseArgsConfig, parseArgs } from 'node:util'
import { compileRe2, type Re2Pattern } from '@actorlog/bytes'
import { Refusal } from '../decisions/errors.ts'
import { PATTERN_SIZE_MAX } from '../decisions/limits.ts'
import { integerOf } from './builtins.ts'
import { type Process, type Program, pathIn } from './process.ts'
import { bounded } from './words.ts'

const ESCAPES: Readonly<Record<string, string>> = {
  n: '\n',
  t: '\t',
  r: '\r',
  '\\': '\\',
}

/** Prints fields of the lines that have a certain number, or that match a pattern. */
const AWK_PROGRAM =
  /^(?:NR\s*([<>]=?|==)\s*(\d+)|\/([^/]*)\/)?\s*\{\s*print\s*(\$\d+(?:\s*,\s*\$\d+)*)[\s;]*\}$/

const BLOCK_LENGTH = 4096

const TOOLS = {
  echo(args, { stdout }) {
    const count = [...args, ''].findIndex((it) => !/^-[ne]+$/.test(it))
    const flags = args.slice(0, count).join()
    const text = args.slice(count).join(' ')
    stdout((flags.includes('e') ? unescaped(text) : text) + (flags.includes('n') ? '' : '\n'))
    return 0
  },
  printf([format = '', ...args], { stdout }) {
    if (format.startsWith('-')) throw new Refusal(`printf ${format}`)
    const count = args.length
    const filled = (directive: string): string => {
      if (directive === '%%') return '%'
      if (directive === '%d') return String(integerOf(args.shift()))
      if (directive === '%s') return args.shift() ?? ''
      throw new Refusal(`printf ${directive}`)
    }
    do stdout(unescaped(format, { ...ESCAPES, '"': '"' }).replace(/%.?/g, filled))
    while (args.length > 0 && args.length < count)
    return 0
  },
  async cat(args, process) {
    const { operands } = optionsOf('cat', args, '')
    let code = 0
    for (const files of operands.length === 0 ? [[]] : operands.map((it) => [it])) {
      const input = inputOf(files, process)
      for await (const chunk of input ?? []) process.stdout(chunk)
      if (input === undefined) code = 1
    }
    return code
  },
  async grep(args, process) {
    const { flags, operands } = optionsOf('grep', args, 'ivqcwxEF')
    const [written = '', ...files] = operands
    const pattern = patternOf(written, flags)
    let count = 0
    const code = await eachLine(files, process, (line) => {
      if (pattern.isFoundIn(line) === 'v' in flags) return true
      count++
      if (!('q' in flags || 'c' in flags)) process.stdout(`${line}\n`)
      return !('q' in flags)
    })
    if ('c' in flags) process.stdout(`${count}\n`)
    return code === 0 ? Number(count === 0) : 2
  },
  awk([program = '', ...files], process) {
    const [, comparison = '>', row = '0', pattern = '', fields] =
      AWK_PROGRAM.exec(program.trim()) ?? []
    if (fields === undefined)
      throw new Refusal(
        `awk '${program}'`,
        "use the form awk 'NR>1 {print $1, $2}' or awk '/TEXT/ {print $1}'",
      )
    const wanted = patternOf(pattern, { E: true })
    let number = 0
    return eachLine(files, process, (line) => {
      const order = '<=>'.charAt(Math.sign(++number - Number(row)) + 1)
      const values = [line, ...line.trim().split(/\s+/)]
      const printed = fields.match(/\d+/g)?.map((at) => values[Number(at)])
      if (comparison.includes(order) && wanted.isFoundIn(line))
        process.stdout(`${printed?.join(' ')}\n`)
      return true
    })
  },
  async tail(args, process) {
    const written = args.join(' ')
    // Scripts keep their container alive in this way.
    if (written === '-f /dev/null')
      await process.machine.sleep(Number.POSITIVE_INFINITY, process.signal, false)
    const [, plus, count, file] = /^-(?:n ?)?(\+?)(\d+)(?: (\S+))?$/.exec(written) ?? []
    if (count === undefined) throw new Refusal(`tail ${written}`, 'use tail -n COUNT')
    const text = await wholeInput(file === undefined ? [] : [file], process)
    const lines = text?.split(/(?<=\n)/) ?? []
    process.stdout(
      lines.slice(Math.max(0, plus ? Number(count) - 1 : lines.length - Number(count))).join(''),
    )
    return Number(text === undefined)
  },
  async wc(args, process) {
    if (args.join(' ') !== '-l') throw new Refusal(`wc ${args.join(' ')}`, 'use COMMAND | wc -l')
    process.stdout(`${(await wholeInput([], process))?.match(/\n/g)?.length ?? 0}\n`)
    return 0
  },
  cut(args, process) {
    const { flags, operands } = optionsOf('cut', args, '', 'df')
    const [delimiter, field] = [String(flags['d'] ?? '\t'), Number(flags['f'])]
    if (!(field > 0)) throw new Refusal('the command cut, other than with one field')
    return eachLine(operands, process, (line) => {
      process.stdout(
        `${line.includes(delimiter) ? (line.split(delimiter)[field - 1] ?? '') : line}\n`,
      )
      return true
    })
  },
  head(args, process) {
    const words = args[0]?.startsWith('-') ? args : ['-10', ...args]
    const [, count, file] = /^-(?:n ?)?(\d+)(?: (\S+))?$/.exec(words.join(' ')) ?? []
    if (count === undefined) throw new Refusal(`head ${args.join(' ')}`, 'use head -n COUNT')
    let left = Number(count)
    return eachLine(file === undefined ? [] : [file], process, (line, end) => {
      if (left > 0) process.stdout(line + end)
      return --left > 0
    })
  },
} satisfies Record<string, Program>

export const TEXT_TOOLS: Readonly<Record<string, Program>> = {
  ...TOOLS,
  awk: buffered(TOOLS.awk),
  cut: buffered(TOOLS.cut),
  grep: buffered(TOOLS.grep),
  head: buffered(TOOLS.head),
}

/** Without a terminal, these programs write in blocks. Tests rely on it when they read an exec's frames as text. */
function buffered(program: Program): Program {
  return async (args, process) => {
    let text = ''
    const flush = (): void => {
      const block = text
      text = ''
      if (block !== '') process.stdout(block)
    }
    const stdout: Process['stdout'] = (data) => {
      text += data
      if (text.length >= BLOCK_LENGTH) flush()
    }
    try {
      return await program(args, { ...process, stdout })
    } finally {
      flush()
    }
  }
}

function unescaped(text: string, escapes = ESCAPES): string {
  return text.replace(/\\(.)/g, (all, letter: string) => {
    if (/[0-9abcefuvx]/.test(letter)) throw new Refusal(`the escape ${all} in a script`)
    return escapes[letter] ?? all
  })
}

/** `switches` and `valued` have a letter for each option. */
function optionsOf(
  name: string,
  args: readonly string[],
  switches: string,
  valued = '',
): { flags: Record<string, unknown>; operands: string[] } {
  const options: ParseArgsConfig['options'] = {}
  for (const short of switches + valued)
    options[short] = { short, type: valued.includes(short) ? 'string' : 'boolean' }
  const { values, positionals } = parseArgs({ args: [...args], options, strict: false })
  const unknown = Object.keys(values).find((it) => !Object.hasOwn(options, it))
  if (unknown !== undefined) throw new Refusal(`the option ${unknown} of ${name}`)
  return { flags: values, operands: positionals }
}

/** Translates the part of POSIX's syntax that means the same in RE2, whose searches take linear time. */
function patternOf(written: string, flags: Readonly<Record<string, unknown>>): Re2Pattern {
  const refusal = new Refusal(
    `the pattern ${written}`,
    'use a simpler pattern, or search the output in the test',
  )
  if (written.length > PATTERN_SIZE_MAX || written.includes('\n')) throw refusal
  let source = written.replace(/\[\^?\]?[^\]]*\]|\\?./g, (token) => {
    if ('F' in flags) return token.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&')
    if (/^\[.*[[\\]|^\\(?![wsbWSB])[\w<>`']/.test(token)) throw refusal
    if ('E' in flags || !/^\\?[|+?(){}]$/.test(token)) return token
    // In a basic expression, these signs are operators only after a backslash.
    return token.length === 1 ? `\\${token}` : token.slice(1)
  })
  if (/(?<!\\)(\(\?|\{,|\^\*|\$[^|)\]])|[^\\[(|]\^/.test(source)) throw refusal
  if ('x' in flags) source = `^(?:${source})$`
  else if ('w' in flags) source = `(?:^|\\W)(?:${source})(?:\\W|$)`
  const pattern = compileRe2('i' in flags ? `(?i)${source}` : source)
  if (typeof pattern === 'string' || pattern.size > PATTERN_SIZE_MAX) throw refusal
  return pattern
}

/** The content of the file, or else the standard input. Undefined if the file is missing. */
function inputOf(
  files: readonly string[],
  process: Process,
): AsyncIterable<Buffer> | Buffer[] | undefined {
  const [file = '-', ...others] = files
  if (others.length > 0) throw new Refusal('a filter of several files', 'use cat FILES | COMMAND')
  if (file === '-') return process.stdin ?? []
  const content = process.machine.read(pathIn(process, file))
  if (content !== undefined) return [content]
  process.stderr(
    `${file}: No such file; actorlog has only the files that were put into the container\n`,
  )
  return undefined
}

async function wholeInput(files: readonly string[], process: Process): Promise<string | undefined> {
  const input = inputOf(files, process)
  const decoder = new StringDecoder()
  let text = ''
  for await (const chunk of input ?? []) text = bounded(text + decoder.write(chunk))
  return input && text
}

/** Reads for as long as `take` returns true. */
async function eachLine(
  files: readonly string[],
  process: Process,
  take: (line: string, end: string) => boolean,
): Promise<number> {
  const input = inputOf(files, process)
  const decoder = new StringDecoder()
  let rest = ''
  for await (const chunk of input ?? []) {
    const lines = (rest + decoder.write(chunk)).split('\n')
    rest = bounded(lines.pop() ?? '')
    if (!lines.every((line) => take(line, '\n'))) return 0
  }
  if (rest !== '') take(rest, '')
  return Number(input === undefined)
}
