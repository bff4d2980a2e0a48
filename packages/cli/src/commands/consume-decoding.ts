// How `actorlog consume` decodes and filters records, and tells of those that it could not read.

import { partitionName } from '@actorlog/operations'
import type { RawConsumedRecord } from '@actorlog/operations/records'
import {
  type FilterOptions,
  type Formats,
  filteredParts,
  type RecordFilter,
  readersOf,
  recordFilter,
  Unparsed,
} from '@actorlog/operations/records'
import {
  type DecodedParts,
  PARTS,
  type Part,
  type PlainParts,
  RecordDecoder,
} from '@actorlog/schema-registry/record-decoder'
import type { Warn } from '@actorlog/user-io'
import { plural } from '@actorlog/user-io/text'
import { CommandError, usageError } from '../command-error.ts'
import { exitCodes } from '../exit-codes.ts'
import type { Globals } from '../globals.ts'
import type { Io } from '../io.ts'
import { warner } from '../output/warning.ts'
import { expectRegistry, findRegistry } from '../schemas/find-registry.ts'
import { type ProtoFlags, plainPartsOf } from '../schemas/proto-flags.ts'

/** How long records wait for a registry that nobody has asked for. */
const OPTIONAL_LOOKUP_MS = 5_000

/** The flags of `consume` that decide about decoding. */
export type DecodingFlags = FilterOptions &
  Formats &
  ProtoFlags & {
    readonly schemaRegistry?: string
    readonly decode?: true
    readonly raw?: true
    readonly format?: string
    readonly envelope?: true
    readonly metaOnly?: true
  }

/** What to print decoded; undefined if the filters leave the record out. */
type Selection = DecodedParts | undefined

/** Selects and decodes the records of one command. */
export class RecordSelector {
  readonly #filter: RecordFilter | undefined
  readonly #flags: DecodingFlags
  readonly #warn: Warn
  readonly #findRegistry: () => ReturnType<typeof findRegistry>
  readonly #timeoutMs: number
  readonly #isRequired: boolean
  /** The parts that are printed decoded, and those of them that a format reads. */
  readonly #printed: readonly Part[]
  readonly #formatted: readonly Part[]
  readonly #plain: PlainParts | undefined
  /** Whether decoding was asked for, so that a record that stays bytes is a failure. */
  readonly #mustDecode: boolean
  readonly #parts: readonly Part[]
  readonly #unparsed = new Unparsed()
  #undecoded = 0
  #decoder: RecordDecoder | undefined

  constructor(io: Io, globals: Globals, flags: DecodingFlags) {
    if (flags.raw && flags.decode) throw usageError('choose either --raw or --decode')
    if (flags.raw && flags.proto !== undefined) throw usageError('choose either --raw or --proto')
    const { schemaRegistry: url, decode = false } = flags
    this.#flags = flags
    this.#warn = warner(io, globals)
    this.#plain = plainPartsOf(flags)
    const formatted = PARTS.filter((part) => flags[`${part}Format`] !== undefined)
    if (flags.raw && formatted.length > 0)
      throw usageError(`choose either --raw or --${formatted[0]}-format`)
    const decodesAll = decode || this.#plain !== undefined
    this.#mustDecode = decodesAll || formatted.length > 0
    this.#filter = recordFilter(flags, this.#warn, this.#unparsed)
    const isExact = flags.raw || globals.json || flags.envelope || flags.format !== undefined
    this.#formatted = formatted
    this.#printed = flags.metaOnly ? [] : decodesAll || !isExact ? PARTS : formatted
    this.#parts = [...new Set([...this.#printed, ...filteredParts(flags)])]
    this.#isRequired = decode || url !== undefined || filteredParts(flags).length > 0
    this.#timeoutMs = this.#isRequired ? globals.timeoutMs : OPTIONAL_LOOKUP_MS
    this.#findRegistry = () =>
      (decode && !this.#plain ? expectRegistry : findRegistry)(io, globals, url)
  }

  get hasFilter(): boolean {
    return this.#filter !== undefined
  }

  async open(signal: AbortSignal): Promise<void> {
    const found = this.#flags.decode && (await this.#findRegistry())
    this.#decoder = new RecordDecoder({
      registry: async () => found ?? (await this.#findRegistry()),
      plain: this.#plain,
      readers: readersOf(this.#flags),
      timeoutMs: this.#timeoutMs,
      signal,
      failed: this.#isRequired
        ? undefined
        : (why) => this.#warn(`no more schemas are looked up: ${why}`),
    })
  }

  /** A promise only while a schema is looked up; it rejects if the registry stays unavailable. */
  select(record: RawConsumedRecord): Selection | Promise<Selection> {
    const decoded = this.#decoder?.decode(record, this.#parts) ?? {}
    return decoded instanceof Promise
      ? decoded.then((it) => this.#selected(record, it))
      : this.#selected(record, decoded)
  }

  #selected(record: RawConsumedRecord, decoded: DecodedParts): Selection {
    if (this.#filter?.(record, decoded) === false) return undefined
    if (this.#printed.length === 0) return {}
    for (const part of this.#printed) {
      const it = decoded[part]
      if (it === undefined || !('error' in it)) continue
      if (this.#undecoded++ === 0) {
        const hint =
          this.#decoder?.hasRegistry || it.error.startsWith('does not fit')
            ? ''
            : '; pass --schema-registry URL, or --raw'
        this.#warn(
          `${placeOf(record)} is not decoded: its ${part} ${it.error.replace(/^(?=http|schema|the schema registry)/, 'is framed, but ')}${hint}`,
        )
      }
      break
    }
    const shown = this.#decoder?.hasRegistry || this.#plain ? this.#printed : this.#formatted
    const selected: { -readonly [Name in Part]?: DecodedParts[Name] } = {}
    for (const part of shown) selected[part] = decoded[part]
    return selected
  }

  /** Says what could not be read, however the command ends. */
  report(): void {
    if (this.#unparsed.text !== undefined) this.#warn(this.#unparsed.text)
    if (this.#undecoded > 1 && !this.#mustDecode) this.#warn(this.#undecodedText())
  }

  /** Fails if decoding was asked for, and bytes were printed in its place. */
  expectDecoded(): void {
    if (this.#undecoded > 0 && this.#mustDecode)
      throw new CommandError(this.#undecodedText(), {
        code: 'NOT_DECODED',
        exitCode: exitCodes.partly,
      })
  }

  #undecodedText(): string {
    return `${plural(this.#undecoded, 'record')} ${this.#plain || this.#formatted.length > 0 ? '' : 'looked framed and '}could not be decoded`
  }
}

function placeOf(record: RawConsumedRecord): string {
  return `${partitionName(record)} at ${record.offset}`
}
