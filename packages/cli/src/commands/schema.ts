// `actorlog schema`: the subjects of our schema registry, or of any with Confluent's API.

import { ActorlogError, type CallOptions } from '@actorlog/client'
import {
  compatibilityOf,
  type GivenSchema,
  schemaIn,
  withVersions,
} from '@actorlog/cluster-api/schemas'
import { mayBeOutage, outagesText } from '@actorlog/operations'
import { readableSchema } from '@actorlog/record-schemas'
import {
  type NewSchema,
  SchemaRegistryClient,
  type SubjectVersion,
} from '@actorlog/schema-registry/client'
import { readTextOrStdin, withoutSlashComments } from '@actorlog/user-io/input'
import { jsonLine, printable, printableLines } from '@actorlog/user-io/text'
import { type Command, Option } from 'commander'
import { CommandError, usageError } from '../command-error.ts'
import { runningClusters } from '../control/run-file.ts'
import { withCutoff } from '../cutoff.ts'
import { exitCodes } from '../exit-codes.ts'
import { command, type Globals, globalsOf, repeated, wholeNumber, withGlobals } from '../globals.ts'
import { declareHarm } from '../harm.ts'
import type { Io } from '../io.ts'
import { confirmed } from '../output/confirmed.ts'
import { table } from '../output/table.ts'
import { warner } from '../output/warning.ts'
import { findRegistry } from '../schemas/find-registry.ts'
import { registryUrlOption } from '../schemas/registry-flags.ts'
import { outageSearch, withClient } from '../session.ts'
import { schemaServeCommand } from './schema-serve.ts'

/** The requests of a listing that are sent at once. */
const PARALLEL_MAX = 16

interface Session {
  readonly io: Io
  readonly globals: Globals
  readonly flags: Readonly<Record<string, unknown>>
  readonly registry: SchemaRegistryClient
  readonly call: CallOptions
}

export function schemaCommand(io: Io, exit: (code: number) => void): Command {
  const sub = (
    name: string,
    summary: string,
    run: (session: Session, ...words: string[]) => Promise<void>,
  ): Command =>
    withGlobals(command(name, summary), { talks: false })
      .addOption(
        new Option(
          '-F, --command-config <file>',
          'client properties that have schema.registry.url',
        ).env('ACTORLOG_COMMAND_CONFIG'),
      )
      .addOption(registryUrlOption())
      .addOption(new Option('--user <name>', 'authenticate with a password').env('ACTORLOG_USER'))
      .addOption(
        new Option('--password <password>', 'the password of --user').env('ACTORLOG_PASSWORD'),
      )
      .addOption(new Option('--tls-ca <file>', 'trust this authority').env('ACTORLOG_TLS_CA'))
      .action(function (this: Command) {
        return withRegistry(io, name, this, (session) => run(session, ...this.args))
      })
  const withFile = (to: Command): Command =>
    to
      .argument('<subject>', 'such as orders-value')
      .argument('<file>', 'an .avsc, .proto or .json file, or the output of `schema get --json`')
      .option('--type <type>', 'avro, protobuf or json; default: by the name and text of the file')
      .option(
        '--reference <name=subject[:version]>',
        'a schema that it imports (repeatable)',
        repeated,
        [],
      )
  return command('schema', 'schemas in a registry: list, get, create, check, delete, serve')
    .addCommand(
      sub('list', 'list the subjects, or the versions of one', list)
        .argument('[subject]')
        .option('--deleted', 'include soft-deleted ones'),
      { isDefault: true },
    )
    .addCommand(
      sub('get', 'print a schema', get)
        .argument('[subject]')
        .argument('[version]', 'default: latest')
        .option('--id <id>', 'the schema with this id or GUID, instead of a subject'),
    )
    .addCommand(
      withFile(sub('create', 'register a schema, and print its id', create))
        .option('--normalize', 'ignore the order of what has no order')
        .option(
          '--compatibility <level>',
          "set the subject's level first, such as full_transitive",
        ),
    )
    .addCommand(
      withFile(
        sub(
          'check',
          'check whether a schema could be registered; exit 4 if not',
          async (...given) => exit(await check(...given)),
        ),
      ).argument(
        '[version]',
        "compare with this version only; default: as the subject's level says",
      ),
    )
    .addCommand(
      declareHarm(sub('delete', 'delete a subject, or one version', remove), 'deletes')
        .argument('<subject>')
        .argument('[version]', 'a number, or latest; default: all')
        .option(
          '--permanent',
          'also forget its ids, so that records written with them cannot be read',
        )
        .option('-y, --yes', 'do not ask'),
    )
    .addCommand(schemaServeCommand(io))
}

async function withRegistry(
  io: Io,
  verb: string,
  command: Command,
  use: (session: Session) => Promise<void>,
): Promise<void> {
  const flags: Session['flags'] = command.opts()
  const globals = globalsOf(flags)
  const url = textOf(flags['schemaRegistry'])
  const isTyped = (option: string): boolean => command.getOptionValueSource(option) === 'cli'
  const own = { login: isTyped('user'), ca: isTyped('tlsCa') }
  let connection = await findRegistry(io, globals, url, own)
  // A file in the environment that names no registry is meant for the other commands.
  if (command.getOptionValueSource('commandConfig') === 'env')
    connection ??= await findRegistry(io, globalsOf({ ...flags, commandConfig: undefined }), url)
  if (connection === undefined) {
    throw new CommandError('no schema registry is known', {
      code: 'SCHEMA_REGISTRY_UNREACHABLE',
      exitCode: exitCodes.unreachable,
      tries: [
        'actorlog start --schema-registry',
        'actorlog schema list --schema-registry http://HOST:8081',
      ],
    })
  }
  const registry = new SchemaRegistryClient(connection)
  await withCutoff(io, globals.limitMs, async (cutoff) => {
    const ended = new AbortController()
    const effect = verb === 'create' || verb === 'delete' ? ', and may still take effect' : ''
    cutoff.onReached(() => ended.abort(cutoff.error(`the last request has no response${effect}`)))
    const outages = outageSearch(cutoff, (ms) =>
      // The command's own error matters more than a failure to explain it.
      outagesBehind(io, connection.url, ms).catch(() => undefined),
    )
    try {
      await use({ io, globals, flags, registry, call: { signal: ended.signal } })
    } catch (error) {
      const isOutage = cutoff.isTimedOut || (error instanceof ActorlogError && mayBeOutage(error))
      throw isOutage ? await outages.explain(error) : error
    } finally {
      outages.cancel()
    }
  })
}

/** What is unavailable in the local cluster that serves the registry at `url`, if one does. */
async function outagesBehind(io: Io, url: string, timeoutMs: number): Promise<string | undefined> {
  const run = (await runningClusters(io.env)).find((it) => it.schemaRegistry?.url === url)
  if (run === undefined) return undefined
  const globals = { ...globalsOf({ name: run.name, quiet: true }), timeoutMs }
  return await withClient(io, globals, async ({ admin }) => {
    // The search covers only the topics that the client has asked for.
    admin.describeTopics(['_schemas'], { offsets: false }).catch(() => {})
    return await outagesText(admin, timeoutMs)
  })
}

async function list(
  { io, globals, flags, registry, call }: Session,
  subject?: string,
): Promise<void> {
  const options = { ...call, deleted: flags['deleted'] === true }
  const wanted: [string, number | 'latest'][] =
    subject === undefined
      ? (await registry.subjects(options)).map((it) => [it, 'latest'])
      : (await registry.versions(subject, options)).map((it) => [subject, it])
  const found: SubjectVersion[] = []
  for (let at = 0; at < wanted.length; at += PARALLEL_MAX) {
    const part = wanted.slice(at, at + PARALLEL_MAX)
    found.push(...(await Promise.all(part.map((it) => registry.version(...it, options)))))
  }
  if (globals.json) {
    for (const { schema: _, ...others } of found) io.stdout.write(jsonLine(others))
    return
  }
  const rows = found.map((it) => [it.subject, it.version, it.id, it.schemaType])
  io.stdout.write(table(['SUBJECT', 'VERSION', 'ID', 'TYPE'], rows, io.stdout.columns))
}

async function get(
  { io, globals, flags, registry, call }: Session,
  subject?: string,
  version?: string,
): Promise<void> {
  const given = textOf(flags['id'])
  const isGuid = /^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/i.test(given ?? '')
  const id = isGuid ? given : wholeNumber(given, '--id', { min: 0 })
  const found =
    subject === undefined
      ? id !== undefined && {
          [isGuid ? 'guid' : 'id']: id,
          ...(await registry.schemaById(id, call)),
        }
      : id === undefined && (await registry.version(subject, versionOf(version), call))
  if (found === false)
    throw usageError('name either a subject or --id', 'actorlog schema get orders-value')
  if (globals.json) io.stdout.write(jsonLine(found))
  else io.stdout.write(`${printableLines(readableSchema(found).trimEnd())}\n`)
}

async function create(session: Session, subject = '', file = ''): Promise<void> {
  const { io, globals, flags, registry, call } = session
  const level = compatibilityOf(textOf(flags['compatibility']))
  const schema = await schemaOf(session, file)
  const options = { ...call, normalize: flags['normalize'] === true }
  if (level !== undefined) await registry.setCompatibility(subject, level, call)
  const id = await about(file, registry.register(subject, schema, options))
  const { version } = await registry.lookUp(subject, schema, options)
  if (globals.json)
    io.stdout.write(jsonLine({ subject, version, id, schemaType: schema.schemaType }))
  else io.stdout.write(`${printable(subject)} version ${version} has id ${id}\n`)
}

async function check(session: Session, subject = '', file = '', version?: string): Promise<number> {
  const { io, globals, registry, call } = session
  const options = { ...call, version: versionOf(version) }
  const messages = await about(
    file,
    registry.check(subject, await schemaOf(session, file), options),
  )
  const compatibility = await registry.compatibility(subject, call)
  const compatible = messages.length === 0
  // Any schema is compatible with a subject whose name is misspelled.
  if (compatible && !(await registry.subjects(call)).includes(subject))
    warner(io, globals)(`the subject ${subject} has no versions to compare with`)
  const verdict = `${file} is ${compatible ? '' : 'not '}compatible with ${subject} (${compatibility})`
  if (globals.json) io.stdout.write(jsonLine({ subject, compatible, compatibility, messages }))
  else io.stdout.write([verdict, ...messages.map((it) => `  ${it}`), ''].map(printable).join('\n'))
  return compatible ? exitCodes.done : exitCodes.foundWanting
}

async function remove(
  { io, globals, flags, registry, call }: Session,
  subject = '',
  named?: string,
): Promise<void> {
  const permanent = flags['permanent'] === true
  const known = { ...call, deleted: permanent }
  // `latest` is another version after the soft deletion.
  const version =
    named === undefined
      ? undefined
      : (await registry.version(subject, versionOf(named), known)).version
  const all = version === undefined ? await registry.versions(subject, known) : [version]
  const what = `${subject}, ${all.length === 1 ? `version ${all[0]}` : `${all.length} versions`}${permanent ? ', permanently' : ''}`
  if (!(await confirmed(io, flags['yes'] === true, `delete ${what}`))) return
  let versions = await registry.delete(subject, { ...call, version }).catch((error: unknown) => {
    if (permanent && error instanceof ActorlogError && error.code.endsWith('_SOFT_DELETED'))
      return []
    throw error
  })
  if (permanent) versions = await registry.delete(subject, { ...call, version, permanent })
  if (globals.json) io.stdout.write(jsonLine({ subject, versions, permanent }))
  else if (!globals.quiet) io.stderr.write(`deleted ${printable(what)}\n`)
}

async function schemaOf({ io, flags, registry, call }: Session, file: string): Promise<NewSchema> {
  const text = await readTextOrStdin(file, io.stdin, withoutSlashComments)
  const references = [flags['reference']].flat().map(String).map(referenceOf)
  return await withVersions(registry, schemaIn(file, text, textOf(flags['type']), references), call)
}

function referenceOf(word: string): GivenSchema['references'][number] {
  const [, name, subject, version] = /^([^=]+)=(.+?)(?::(\d+|latest))?$/.exec(word) ?? []
  if (name === undefined || subject === undefined)
    throw usageError(`invalid reference '${word}': expected name=subject or name=subject:version`)
  const number = versionOf(version)
  return { name, subject, version: number === 'latest' ? undefined : number }
}

/** Names the file in a refusal of its schema. */
async function about<T>(file: string, request: Promise<T>): Promise<T> {
  try {
    return await request
  } catch (cause) {
    if (!(cause instanceof ActorlogError) || !/^(INVALID|INCOMPATIBLE)_SCHEMA$/.test(cause.code))
      throw cause
    const exitCode = cause.code === 'INVALID_SCHEMA' ? exitCodes.usage : exitCodes.foundWanting
    const [what, ...why] = cause.message.split(/[:;] (?=[A-Z_]+ at )/)
    throw new CommandError(`${file}: ${what}`, { code: cause.code, exitCode, why, cause })
  }
}

function versionOf(typed: string | undefined): number | 'latest' | undefined {
  return typed === 'latest' ? typed : wholeNumber(typed, 'the version', { min: 1 })
}

function textOf(flag: unknown): string | undefined {
  return typeof flag === 'string' ? flag : undefined
}
