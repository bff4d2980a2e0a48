// Suggested commands keep the flags of the typed one, and print no secret.

import { ok } from 'node:assert'
import type { Command } from 'commander'
import t from 'tap'
import { commandTable } from '../command-table.ts'
import type { Io } from '../io.ts'
import { runCommand } from '../testing/command-in-process.ts'
import { onSameCluster, sameCommand, type Typed } from './suggestion.ts'

// The quotes below are those of sh; shell-word.test.ts has those of PowerShell.
t.beforeEach((t) => void t.intercept(process, 'platform', { value: 'linux' }))

const suggested = async (line: string) =>
  /try: {2}actorlog (.*)/.exec((await runCommand(...line.split(' '))).stderr)?.[1]

const commands = new Map<string, () => Command>()
for (const [name, load] of Object.entries(commandTable)) {
  const make = await load()
  commands.set(name, () => make({ env: {} } as Io, () => {}, commandTable))
}

/** The words, and commander's result for them. */
function parsed(line: string): Typed {
  const [name = '', ...rest] = line.split(' ')
  const command = commands.get(name)?.()
  ok(command)
  command.parseOptions(rest)
  return { words: [name, ...rest], command: () => command }
}

t.test('a refusal repeats the whole command', async (t) => {
  for (const line of [
    'topic delete a b -b host:1 --tls',
    'topic trim a --name other',
    'group delete app --timeout 5s',
    'group offset-delete app a:0,1 -F client.properties',
    'acl delete --topic a --operation read',
    'user delete bob --mechanism SCRAM-SHA-256',
    'partition elect a:0 --unclean',
  ]) {
    t.equal(await suggested(line), `${line} --yes`)
  }
  t.equal(await suggested('-b host:1 topc delete a'), 'topic delete a -b host:1')
  t.equal(await suggested('topic delete -- -a'), 'topic delete --yes -- -a')
  t.equal(await suggested('group delete $(id);x'), "group delete '$(id);x' --yes")
  t.equal(
    await suggested('config -b host:1 --user a --password b'),
    'config get -b host:1 --user a --password SECRET',
  )
})

t.test('a value that looks like a flag names no cluster', async (t) => {
  t.equal(
    await suggested('produce a -k -bob -f %x -b host:1'),
    "produce orders -f '%k %v\\n' -b host:1",
  )
})

t.test('secrets are replaced', async (t) => {
  const typed =
    '--password=a --new-password a -X sasl.password=a -Xsasl.jaas.config=a --command-property=ssl.keystore.key=a --sasl u:a -X acks=1'
  t.equal(
    sameCommand({ words: ['user', ...typed.split(' ')] }),
    `actorlog user ${typed.replace(/(?<=[= :])a(?= )/g, 'SECRET')}`,
  )
  t.equal(
    sameCommand({ words: ['consume', '--schema-registry', 'https://u:p@ss@host:8081'] }),
    'actorlog consume --schema-registry https://u:SECRET@host:8081',
  )
})

t.test('another command gets the flags of the cluster', async (t) => {
  const on = (typed: string, suggestion: string) =>
    onSameCluster(parsed(typed), `actorlog ${suggestion}`).slice(9)
  t.equal(on('consume a -qbhost:1 -n 5 --user=me', 'topic list'), 'topic list -b host:1 --user me')
  t.equal(
    on('produce a --name n', 'produce TOPIC    a remark'),
    'produce TOPIC --name n    a remark',
  )
  t.equal(on('start --brokers 3 --tls --name n', 'topic list'), 'topic list --name n')
  t.equal(
    on('start -p 1 --tls --sasl u:pw --dir d', 'start --port auto'),
    'start --tls --sasl u:SECRET --dir d --port auto',
  )
  t.equal(on('start --name=n --dir d -n 1', 'start --name other'), 'start -n 1 --name other')
  t.equal(on('topic list --name n', 'start --name other'), 'start --name other')
})

t.test('no command is given a flag that it does not take', async (t) => {
  const typed = parsed('consume -b host:1 --name n')
  const check = (command: Command, path: string): void => {
    for (const each of command.commands) check(each, `${path} ${each.name()}`)
    if (command.commands.length > 0 || path.includes('__')) return
    const given = onSameCluster(typed, path)
    const takes = (flags: string) => command.options.some((option) => option.flags.includes(flags))
    // The --name of exec names a new cluster, so it must not be that of the running one.
    const selectsByName = takes('--name ') && path !== 'actorlog exec'
    t.same(
      [given.includes(' -b '), given.includes('--name')],
      [takes('--brokers <host:port>'), selectsByName],
      path,
    )
  }
  for (const [name, make] of commands) check(make(), `actorlog ${name}`)
})
