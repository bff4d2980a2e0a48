// `actorlog dump-log`: the content of a data directory's files, in the format of Kafka's own dump tool.

import { setImmediate } from 'node:timers/promises'
import type { Files } from '@actorlog/io-interfaces'
import { jsonLine, plural, printable, printableJson } from '@actorlog/user-io/text'
import type { Command } from 'commander'
import { CommandError, usageError } from '../command-error.ts'
import { type Cutoff, withCutoff } from '../cutoff.ts'
import { type DumpOptions, dumpFile, filesAt } from '../dump/dump.ts'
import { entryJson } from '../dump/entry-json.ts'
import { entryText } from '../dump/entry-text.ts'
import { Findings } from '../dump/findings.ts'
import type { DecoderName } from '../dump/record-decoders.ts'
import { exitCodes } from '../exit-codes.ts'
import { command, type Globals, globalsOf, wholeNumber, withGlobals } from '../globals.ts'
import type { Io } from '../io.ts'
import { BatchedOutput } from '../output/batched-output.ts'

type Options = Readonly<Record<string, unknown>>

const CHECK_EVERY_MS = 50

/** The option of each decoder, and Kafka's spelling of it. */
const DECODERS: readonly (readonly [DecoderName, string, string])[] = [
  ['metadata', 'cluster-metadata', 'cluster-metadata-decoder'],
  ['offsets', 'offsets', 'offsets-decoder'],
  ['transactions', 'transaction-log', 'transaction-log-decoder'],
  ['share', 'share-group-state', 'share-group-state-decoder'],
]

export function dumpLogCommand(io: Io, exit: (code: number) => void): Command {
  const dumping = withGlobals(command('dump-log', 'print the contents of data files'), {
    talks: false,
  })
    .argument('[path...]', 'segments, indexes, snapshots, checkpoints, or directories of them')
    .option('--files <paths>', 'more paths, comma-separated')
    .option('--deep', 'print records, not only batches')
    .option('--deep-iteration', 'same as --deep')
    .option('--print-data-log', 'print keys and values too')
  for (const [, ours, kafkas] of DECODERS) {
    dumping.option(`--${ours}`, `decode ${ours.replaceAll('-', ' ')} records`)
    dumping.option(`--${kafkas}`, `same as --${ours}`)
  }
  return dumping
    .option('--skip-record-metadata', 'print only keys and values of records')
    .option('--max-bytes <count>', 'read at most this many bytes of each log')
    .option('--verify', 'print only what is damaged; exit 7 if anything is')
    .action(async (paths: string[], options: Options) => {
      const globals = globalsOf(options)
      const { nodeFiles } = await import('@actorlog/io-node')
      const listed = typeof options['files'] === 'string' ? options['files'].split(',') : []
      const all = [...paths, ...listed]
      if (all.length === 0) throw usageError('dump-log needs a file or a directory')
      for (const path of all) {
        if (!nodeFiles.exists(path)) throw notThere(path)
      }
      const isVerifying = options['verify'] === true
      const dump = new Dump(io, globals, nodeFiles, options)
      await withCutoff(io, globals.limitMs, async (cutoff) => {
        for (const path of all) {
          for (const file of filesAt(nodeFiles, path)) await dump.file(file, isVerifying, cutoff)
        }
      })
      await dump.end(isVerifying)
      if (isVerifying && dump.findings.count > 0) exit(exitCodes.corrupt)
    })
}

function notThere(path: string): CommandError {
  return new CommandError(`${path} does not exist`, {
    code: 'NO_SUCH_FILE',
    exitCode: exitCodes.notFound,
  })
}

/** One run: buffers its output, and reports the findings at the end. */
class Dump {
  readonly findings: Findings
  readonly #io: Io
  readonly #isJson: boolean
  readonly #files: Files
  readonly #options: DumpOptions
  readonly #onlyContents: boolean
  readonly #output: BatchedOutput
  /** Set when the reader must be waited for. */
  #isAhead = false
  #fileCount = 0
  #checkAt = 0

  constructor(io: Io, { json }: Globals, files: Files, options: Options) {
    this.#io = io
    this.#output = new BatchedOutput(io.stdout)
    this.#isJson = json
    this.#files = files
    this.#options = dumpOptionsOf(options)
    this.#onlyContents = options['skipRecordMetadata'] === true
    const isVerifying = options['verify'] === true
    this.findings = new Findings((file, finding) => {
      const text = json
        ? jsonLine({ type: 'finding', file, finding })
        : `${printable(`${file}: ${finding}`)}\n`
      if (isVerifying || json) this.#add(text)
      else io.stderr.write(text)
    }, isVerifying)
  }

  /** Dumps one file, or checks all of it and reports only what is wrong. */
  async file(path: string, isVerifying: boolean, cutoff: Cutoff): Promise<void> {
    await this.#check(path, cutoff)
    this.#fileCount += 1
    const entries = dumpFile(this.#files, path, this.#options, this.findings)
    if (!isVerifying) this.#print({ type: 'file', path })
    if (entries === undefined) {
      this.#io.stderr.write(`Ignoring unknown file ${printable(path)}\n`)
      return
    }
    for (const entry of entries) {
      if (!isVerifying) this.#print(entry)
      if (this.#isAhead) await this.#flush()
      if (performance.now() >= this.#checkAt) await this.#check(path, cutoff)
    }
  }

  /** Files are read synchronously, so signals and timers need a turn of the event loop now and then. */
  async #check(path: string, cutoff: Cutoff): Promise<void> {
    await setImmediate()
    this.#checkAt = performance.now() + CHECK_EVERY_MS
    if (!cutoff.isReached) return
    await this.#flush()
    const found = `${plural(this.findings.count, 'finding')} in ${plural(this.#fileCount, 'file')}`
    throw cutoff.error(`stopped at ${path}; ${found} so far`)
  }

  async end(isVerifying: boolean): Promise<void> {
    if (isVerifying) this.findings.tellCompared()
    await this.#flush()
    if (!isVerifying) return void this.#io.stderr.write(this.findings.report())
    const { count } = this.findings
    const said =
      count === 0 ? 'no damage found' : `${count} ${count === 1 ? 'finding' : 'findings'}`
    this.#io.stderr.write(`${plural(this.#fileCount, 'file')}: ${said}\n`)
  }

  #print(entry: Parameters<typeof entryText>[0]): void {
    const text = this.#isJson ? entryJson(entry) : entryText(entry, this.#onlyContents)
    // A pipe gets exactly the text of Kafka's tool; a terminal must not act on the contents of records.
    this.#add(
      this.#io.stdout.isTTY === true
        ? text.replace(/^.*(?=\n$)/s, this.#isJson ? printableJson : printable)
        : text,
    )
  }

  #add(text: string): void {
    this.#isAhead = this.#output.add(text) !== undefined || this.#isAhead
  }

  #flush(): Promise<void> {
    this.#isAhead = false
    return this.#output.flush()
  }
}

function dumpOptionsOf(options: Options): DumpOptions {
  const has = (option: string): boolean =>
    options[option.replace(/-./g, (letter) => letter.slice(1).toUpperCase())] === true
  const named = DECODERS.find(([, ours, kafkas]) => has(ours) || has(kafkas))?.[0]
  const contents = named ?? (has('print-data-log') ? 'by topic' : undefined)
  const isDeep = contents !== undefined || has('deep') || has('deep-iteration') || has('verify')
  const typed = options['maxBytes'] as string | undefined
  const maxBytes = wholeNumber(typed, '--max-bytes', { min: 0 }) ?? Number.POSITIVE_INFINITY
  return { isDeep, contents, maxBytes }
}
