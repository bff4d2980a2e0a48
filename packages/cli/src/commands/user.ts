// `actorlog user`: the users that a cluster authenticates by SCRAM.

import type { Admin, ScramMechanism } from '@actorlog/client'
import { hasPlaceholder } from '@actorlog/user-io/input'
import { jsonLine } from '@actorlog/user-io/text'
import { type Command, Option } from 'commander'
import { nanoid } from 'nanoid'
import { CommandError, usageError } from '../command-error.ts'
import { exitCodes } from '../exit-codes.ts'
import { command, type Globals, globalsOf, wholeNumber, withGlobals } from '../globals.ts'
import { readPasswordFile } from '../input/password-file.ts'
import type { Io } from '../io.ts'
import { sameCommand } from '../output/suggestion.ts'
import { table } from '../output/table.ts'
import { warner } from '../output/warning.ts'
import { confirmedOnCluster, withClient } from '../session.ts'

const mechanisms: readonly ScramMechanism[] = ['SCRAM-SHA-256', 'SCRAM-SHA-512']

type Options = {
  readonly mechanism?: ScramMechanism
  readonly iterations?: string
  readonly newPassword?: string
  readonly newPasswordFile?: string
  readonly yes?: boolean
}

export function userCommand(io: Io): Command {
  const listing = withGlobals(command('list', 'list users and their mechanisms')).action(
    (_own: Options, its: Command) => list(io, globalsOf(its.optsWithGlobals())),
  )
  const remove = withMechanism(command('delete', 'delete a user; its ACLs stay', 'deletes'))
    .option('-y, --yes', 'do not ask')
    .action((user: string, own: Options, its: Command) =>
      deleteUser(io, globalsOf(its.optsWithGlobals()), user, own),
    )
  return withGlobals(command('user', 'SCRAM users: list, create, update, delete'))
    .action((options: Record<string, unknown>) => list(io, globalsOf(options)))
    .addCommand(listing)
    .addCommand(passwordCommand(io, 'create', 'create a user'))
    .addCommand(passwordCommand(io, 'update', "change a user's password"))
    .addCommand(remove)
}

function withMechanism(to: Command): Command {
  return withGlobals(to)
    .argument('<user>')
    .addOption(new Option('--mechanism <name>', 'default: both').choices(mechanisms))
}

async function list(io: Io, globals: Globals): Promise<void> {
  const users = await withClient(io, globals, ({ admin }) =>
    admin.listUsers({ timeout: globals.timeoutMs }),
  )
  const rows = users.flatMap(({ user, credentials }) =>
    credentials.map((it) => [user, it.mechanism, it.iterations]),
  )
  const heads = ['USER', 'MECHANISM', 'ITERATIONS']
  io.stdout.write(
    globals.json ? users.map((it) => jsonLine(it)).join('') : table(heads, rows, io.stdout.columns),
  )
}

function passwordCommand(io: Io, verb: 'create' | 'update', summary: string): Command {
  return withMechanism(command(verb, summary, verb === 'update' ? 'disrupts' : undefined))
    .addOption(
      new Option('--new-password <password>', 'default: a random one, which is printed').env(
        'ACTORLOG_NEW_PASSWORD',
      ),
    )
    .option('--new-password-file <file>', 'read the password from the first line of this file')
    .option('--iterations <count>', '4096 to 16384; default: 8192')
    .action(async (user: string, own: Options, its: Command) => {
      const globals = globalsOf(its.optsWithGlobals())
      const timeout = globals.timeoutMs
      const file = own.newPasswordFile
      const given =
        file === undefined ? own.newPassword : readPasswordFile(file, warner(io, globals))
      if (given !== undefined && hasPlaceholder(given))
        throw usageError(
          'the new password has a placeholder of a config provider, which this command does not fill in: give the password itself',
        )
      const password = given ?? nanoid(24)
      const iterations = wholeNumber(own.iterations, '--iterations', { min: 4096, max: 16_384 })
      await withClient(io, globals, async ({ admin }) => {
        const had = await mechanismsOf(admin, user, timeout)
        if (verb === 'update' && had.length === 0) throw noSuchUser(user)
        if (verb === 'create' && had.length > 0) {
          throw usageError(
            `the user ${user} exists`,
            sameCommand(io, { replace: { from: 'create', to: 'update' } }),
          )
        }
        const usual = verb === 'create' ? mechanisms : had
        for (const mechanism of own.mechanism === undefined ? usual : [own.mechanism]) {
          const credential = { user, password, mechanism, ...(iterations ? { iterations } : {}) }
          await admin.setUserPassword(credential, { timeout })
        }
      })
      printResult(io, globals, {
        user,
        status: `${verb}d`,
        ...(given === undefined ? { password } : {}),
      })
    })
}

async function deleteUser(io: Io, globals: Globals, user: string, options: Options): Promise<void> {
  const timeout = globals.timeoutMs
  if (!(await confirmedOnCluster(io, globals, options.yes === true, 'delete the user'))) return
  await withClient(io, globals, async ({ admin }) => {
    const had = await mechanismsOf(admin, user, timeout)
    if (had.length === 0) throw noSuchUser(user)
    for (const mechanism of options.mechanism === undefined ? had : [options.mechanism]) {
      await admin.deleteUserPassword(user, mechanism, { timeout })
    }
  })
  printResult(io, globals, { user, status: 'deleted' })
}

async function mechanismsOf(
  admin: Admin,
  user: string,
  timeout: number,
): Promise<ScramMechanism[]> {
  const found = (await admin.listUsers({ timeout })).find((each) => each.user === user)
  return found?.credentials.map(({ mechanism }) => mechanism) ?? []
}

function printResult(io: Io, globals: Globals, result: Readonly<Record<string, string>>): void {
  const heads = Object.keys(result).map((name) => name.toUpperCase())
  io.stdout.write(globals.json ? jsonLine(result) : table(heads, [Object.values(result)]))
}

function noSuchUser(user: string): CommandError {
  return new CommandError(`there is no user ${user}`, {
    code: 'RESOURCE_NOT_FOUND',
    exitCode: exitCodes.notFound,
    tries: ['actorlog user list'],
  })
}
