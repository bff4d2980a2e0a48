// Decides whether the command of a store or a total reads a database that has a proxy.

import type { Plan } from '../../plan/plan.ts'
import { databaseName, queryOf } from '../../scenario/parse-databases.ts'
import { serviceAddress } from '../../scenario/parse-runner.ts'

type Variables = Readonly<Record<string, string | undefined>>

/** For each client, the variables that give it a port, and the port that it takes otherwise. */
const CLIENTS: readonly (readonly [client: RegExp, variables: readonly string[], port: number])[] =
  [
    [/\b(psql|pgcli)\b/, ['PGPORT'], 5432],
    [/\b(mysql|mariadb|mycli)\b/, ['MYSQL_TCP_PORT'], 3306],
    [/\b(redis|valkey)-cli\b/, [], 6379],
    [/\bmongo(sh)?\b/, [], 27_017],
  ]
/** `-P3307`, `-p 5432`, `--port=5432`, `port=5432`, `PGPORT=5432` and `host:5432`. */
const PORT = /(?:\s-p|port[= ]|[\w\]]:)\s*['"]?(\d{2,5})\b/gi

/**
 * The services with a proxy, if the command of a store or a total names none of them: the database that it reads may
 * be another one, as with a proxy in front of a cache.
 */
export function unrelatedServices(plan: Plan, variables: Variables = {}): readonly string[] {
  const { stores = [], services = [], totals = [], databases } = plan
  const proxied = services.filter(
    ({ env }) => !stores.some((it) => 'receiver' in it && it.receiver === env),
  )
  const addressOf = ({ env = '', address }: { env?: string; address?: string }): string =>
    address ?? variables[env] ?? ''
  const ports = proxied.flatMap((each) => [serviceAddress(addressOf(each))?.port, each.listen])
  const isRelated = (command: string | readonly string[]): boolean => {
    const query = queryOf(command)
    if (query !== undefined) {
      const own = databases?.filter((it, at) =>
        [undefined, databaseName(it, at)].includes(query.database),
      )
      return own?.some((it) => ports.includes(serviceAddress(addressOf(it))?.port ?? 0)) ?? true
    }
    const line = [command].flat().join(' ')
    const words = line.split(/\W+/)
    if (proxied.some(({ env }) => env !== undefined && words.includes(env))) return true
    return [...words.map(Number), ...portsIn(line, variables)].some((port) => ports.includes(port))
  }
  const commands = [
    ...stores.flatMap((it) => ('stored' in it ? [it.stored] : [])),
    ...totals.map((it) => it.command),
  ]
  return commands.every(isRelated) ? [] : proxied.map(({ name }) => name)
}

/** The ports that a line names, also through a variable or a URL; otherwise those that its client takes. */
function portsIn(line: string, variables: Variables): number[] {
  const filled = line.replace(/(?:\$\{?(?:env:)?|%)(\w+)[}%]?/g, (_, name) => variables[name] ?? '')
  const named = [
    ...[...filled.matchAll(PORT)].map(([, port]) => Number(port)),
    ...(filled.match(/\w+:\/\/[^\s'"]+/g) ?? []).flatMap((url) => serviceAddress(url)?.port ?? []),
  ]
  if (named.length > 0) return named
  return CLIENTS.filter(([client]) => client.test(line)).map(([, names, port]) =>
    Number(names.map((name) => variables[name]).find(Boolean) ?? port),
  )
}
