// `actorlog acl`: who may do what. The flags are those of Kafka's kafka-acls.

import { isIP } from 'node:net'
import type { Acl, AclFilter, AclOperation, AclResourceType } from '@actorlog/client'
import { jsonLine, printable } from '@actorlog/user-io/text'
import { type Command, Option } from 'commander'
import { usageError } from '../command-error.ts'
import { exitCodes } from '../exit-codes.ts'
import { command, type Globals, globalsOf, repeated, withGlobals } from '../globals.ts'
import type { Io } from '../io.ts'
import { table } from '../output/table.ts'
import { warner } from '../output/warning.ts'
import { confirmedOnCluster, withClient } from '../session.ts'
import { type AccessQuestion, answerText, checkAccess } from './acl-check.ts'
import { expectEffectiveDenials, storedAclWarnings } from './acl-warnings.ts'

type Options = {
  readonly allowPrincipal?: readonly string[]
  readonly denyPrincipal?: readonly string[]
  readonly principal: readonly string[]
  readonly allowHost?: readonly string[]
  readonly denyHost?: readonly string[]
  readonly operation: readonly string[]
  readonly topic: readonly string[]
  readonly group: readonly string[]
  readonly transactionalId: readonly string[]
  readonly delegationToken: readonly string[]
  readonly userPrincipal: readonly string[]
  readonly cluster?: boolean
  readonly producer?: boolean
  readonly consumer?: boolean
  readonly resourcePatternType?: 'literal' | 'prefixed' | 'match' | 'any'
  readonly yes?: boolean
}

/** What a producer or a consumer needs of each kind of resource. */
const roles: Readonly<
  Record<'producer' | 'consumer', Partial<Record<AclResourceType, readonly AclOperation[]>>>
> = {
  producer: { topic: ['write', 'describe', 'create'], 'transactional-id': ['write', 'describe'] },
  consumer: { topic: ['read', 'describe'], group: ['read'] },
}

export function aclCommand(io: Io, exit: (code: number) => void): Command {
  const list = async (filters: readonly AclFilter[], globals: Globals): Promise<void> => {
    await withClient(io, globals, async ({ admin }) => {
      const found = await Promise.all(
        filters.map((it) => admin.listAcls(it, { timeout: globals.timeoutMs })),
      )
      print(io, globals, found.flat())
    })
  }
  const listing = withSelection(command('list', 'list ACLs; flags narrow the list')).action(
    (own: Options, its: Command) => list(filtersOf(own), globalsOf(its.optsWithGlobals())),
  )
  const create = withSelection(command('create', 'allow or deny operations', 'disrupts'))
    .alias('add')
    .action(async (own: Options, its: Command) => {
      const globals = globalsOf(its.optsWithGlobals())
      const acls = filtersOf(own).map((filter) => aclOf(filter))
      const options = { timeout: globals.timeoutMs }
      const warnings = await withClient(io, globals, async ({ admin }) => {
        await expectEffectiveDenials(admin, acls, options)
        await admin.createAcls(acls, options)
        return await storedAclWarnings(admin, acls, options)
      })
      print(io, globals, acls)
      const warn = warner(io, globals)
      for (const warning of warnings) warn(warning)
    })
  const remove = withSelection(
    command('delete', 'delete the ACLs that `list` shows for the same flags', 'deletes'),
  )
    .alias('remove')
    .option('-y, --yes', 'do not ask')
    .action(async (own: Options, its: Command) => {
      const globals = globalsOf(its.optsWithGlobals())
      const filters = filtersOf(own)
      if (filters.some((filter) => !filter.principal && !filter.resourceType)) {
        throw usageError('acl delete needs a principal or a resource', 'actorlog acl delete --help')
      }
      if (!(await confirmedOnCluster(io, globals, own.yes === true, 'delete the matching ACLs')))
        return
      await withClient(io, globals, async ({ admin }) => {
        const deleted: Required<Acl>[][] = []
        for (const it of filters)
          deleted.push(await admin.deleteAcls(it, { timeout: globals.timeoutMs }))
        print(io, globals, deleted.flat())
      })
    })
  const check = withResources(
    withGlobals(command('check', 'may a principal do this, and which rule decides; exit 4 if not'))
      .option('--principal <User:name>', 'who asks', repeated, [])
      .option('--client-host <address>', 'the IP address that it connects from', '127.0.0.1'),
  ).action(async (own: Options & { readonly clientHost: string }, its: Command) => {
    const globals = globalsOf(its.optsWithGlobals())
    const questions = filtersOf(own).map((filter) => questionOf(filter, own.clientHost))
    await withClient(io, globals, async ({ admin }) => {
      const options = { timeout: globals.timeoutMs, warn: warner(io, globals) }
      const answers = await checkAccess(admin, questions, options)
      for (const it of answers)
        io.stdout.write(globals.json ? jsonLine(it) : `${printable(answerText(it))}\n`)
      if (answers.some(({ allowed }) => !allowed)) exit(exitCodes.foundWanting)
    })
  })
  return withGlobals(command('acl', 'access control lists: list, create, delete, check'))
    .action((options: Record<string, unknown>) => list([{}], globalsOf(options)))
    .addCommand(listing)
    .addCommand(create)
    .addCommand(remove)
    .addCommand(check)
}

function withSelection(to: Command): Command {
  const patterns = ['literal', 'prefixed', 'match', 'any']
  const withSubjects = withGlobals(to)
    .option('--allow-principal <User:name>', 'who is allowed; User:* is everybody', repeated, [])
    .option('--deny-principal <User:name>', 'who is denied', repeated, [])
    .option('--principal <User:name>', 'either; in create, who is allowed', repeated, [])
    .option('--allow-host <address>', 'allowed only from this IP address', repeated, [])
    .option('--deny-host <address>', 'denied only from this IP address', repeated, [])
  return withResources(withSubjects).addOption(
    new Option('--resource-pattern-type <type>', 'how names are matched').choices(patterns),
  )
}

/** What is done, and to what. */
function withResources(to: Command): Command {
  return to
    .option(
      '--operation <name>',
      'read, write, create, delete, alter, describe, all, …',
      repeated,
      [],
    )
    .option('--producer', 'the operations that a producer needs')
    .option('--consumer', 'the operations that a consumer needs')
    .option('--topic <name>', "a topic; '*' is every topic", repeated, [])
    .option('--group <name>', 'a group', repeated, [])
    .option('--transactional-id <name>', 'a transactional id', repeated, [])
    .option('--delegation-token <id>', 'a delegation token', repeated, [])
    .option('--user-principal <User:name>', 'a user, as the owner of tokens', repeated, [])
    .option('--cluster', 'the cluster')
}

/** One filter for each combination of who, what and on which resource. */
function filtersOf(options: Options): AclFilter[] {
  const { resourcePatternType: pattern } = options
  const named = (resourceType: AclResourceType, names: readonly string[]): AclFilter[] =>
    names.map((resourceName) => ({ resourceType, resourceName }))
  const resources = [
    ...named('topic', options.topic),
    ...named('group', options.group),
    ...named('transactional-id', options.transactionalId),
    ...named('delegation-token', options.delegationToken),
    ...named('user', options.userPrincipal),
    ...named('cluster', options.cluster === true ? ['kafka-cluster'] : []),
  ]
  const subjects = [
    ...subjectsOf({ permission: 'allow' }, options.allowPrincipal, options.allowHost),
    ...subjectsOf({ permission: 'deny' }, options.denyPrincipal, options.denyHost),
    ...subjectsOf({}, options.principal, []),
  ]
  return orAny(resources).flatMap((resource) =>
    operationsOf(options, resource.resourceType).flatMap((operation) =>
      orAny(subjects).map((subject) => ({
        ...resource,
        ...subject,
        ...operation,
        ...(pattern === undefined || pattern === 'any' ? {} : { pattern }),
      })),
    ),
  )
}

function subjectsOf(
  base: AclFilter,
  principals: readonly string[] = [],
  hosts: readonly string[] = [],
): AclFilter[] {
  if (principals.length === 0 && hosts.length > 0) {
    throw usageError(`--${base.permission}-host needs --${base.permission}-principal`)
  }
  return principals.flatMap((name) =>
    orAny(hosts.map((host) => ({ host }))).map((host) => ({
      ...base,
      ...host,
      principal: /^\w+:/.test(name) ? name : `User:${name}`,
    })),
  )
}

function operationsOf(options: Options, type: AclResourceType | undefined): AclFilter[] {
  const asked = (['producer', 'consumer'] as const).filter((role) => options[role] === true)
  const ofRoles = asked.flatMap((role) => (type === undefined ? [] : (roles[role][type] ?? [])))
  // The client checks the words.
  const typed = options.operation.flatMap((each) => each.split(',')) as AclOperation[]
  const operations = [...new Set([...ofRoles, ...typed])]
  if (asked.length > 0 && operations.length === 0) {
    throw usageError(
      `--${asked[0]} goes with --${Object.keys(roles[asked[0] ?? 'producer']).join(' and --')}`,
    )
  }
  return orAny(operations.map((operation) => ({ operation })))
}

function orAny(filters: AclFilter[]): AclFilter[] {
  return filters.length === 0 ? [{}] : filters
}

function aclOf(filter: AclFilter): Required<Acl> {
  const { principal, operation, resourceType, resourceName, pattern = 'literal' } = filter
  if (
    !principal ||
    !operation ||
    !resourceType ||
    resourceName === undefined ||
    pattern === 'match'
  ) {
    throw usageError(
      'acl create needs a principal, an operation, and a literal or prefixed resource',
      'actorlog acl create --allow-principal User:app --operation read --topic orders',
    )
  }
  const { permission = 'allow', host = '*' } = filter
  return { principal, permission, operation, resourceType, resourceName, pattern, host }
}

function questionOf(filter: AclFilter, host: string): AccessQuestion {
  const { principal, operation, resourceType, resourceName } = filter
  if (!principal || !operation || !resourceType || resourceName === undefined) {
    throw usageError(
      'acl check needs a principal, an operation and a resource',
      'actorlog acl check --principal User:app --operation read --topic orders',
    )
  }
  if (isIP(host) === 0) throw usageError('--client-host must be an IP address')
  return { principal, host, operation, resourceType, resourceName }
}

function print(io: Io, globals: Globals, acls: readonly Required<Acl>[]): void {
  const byLine = new Map(acls.map((acl) => [jsonLine(acl), acl]))
  const sorted = [...byLine].sort(([a], [b]) => (a < b ? -1 : 1))
  const heads = ['PRINCIPAL', 'PERMISSION', 'OPERATION', 'TYPE', 'NAME', 'PATTERN', 'HOST']
  const rows = sorted.map(([, it]) => [
    it.principal,
    it.permission,
    it.operation,
    it.resourceType,
    it.resourceName,
    it.pattern,
    it.host,
  ])
  io.stdout.write(
    globals.json ? sorted.map(([line]) => line).join('') : table(heads, rows, io.stdout.columns),
  )
}
