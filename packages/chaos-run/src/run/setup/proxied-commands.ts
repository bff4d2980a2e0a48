// Decides whether the command of a store or a total reads a database that has a proxy.

import type { DatabasePlan, Plan, ServicePlan } from '@actorlog/chaos/plan'
import { databaseAddress, databaseName, queryOf, serviceAddress } from '@actorlog/chaos/scenario'

type Command = string | readonly string[]
type Variables = Readonly<Record<string, string | undefined>>

/** For each client, the variables that give it a port, and the port that it takes otherwise. */
const CLIENTS: readonly (readonly [client: RegExp, variables: readonly string[], port: number])[] =
  [
    [/\b(psql|pgcli)\b/, ['PGPORT'], 5432],
    [/\b(mysql|mariadb|mycli)\b/, ['MYSQL_TCP_PORT'], 3306],
    [/\b(redis|valkey)-cli\b/, [], 6379],
    [/\bmongo(sh)?\b/, [], 27_017],
  ]
const MYSQL_PASSWORD = /(?<=\b(?:mysql|mariadb)\s.*)(?<=\s)-p\S*/g
/** `-P3307`, `-p 5432`, `--port=5432`, `port=5432`, `PGPORT=5432` and `host:5432`. */
const PORT = /(?:\s-p|port[= ]|[\w\]]:)\s*['"]?(\d{2,5})\b/gi

/** The plan in which each service has its `readers`. */
export function withReaders(plan: Plan, variables: Variables = {}): Plan {
  const { services, databases, expect = [] } = plan
  const portOf = ({ env = '', address }: DatabasePlan): number | undefined =>
    serviceAddress(address ?? variables[env] ?? '', variables)?.port
  const reads = (command: Command, service: ServicePlan): boolean => {
    const ports = [portOf(service), service.listen].filter((port) => port !== undefined)
    const query = queryOf(command)
    if (query !== undefined) {
      const isMeant = (name: string): boolean => name === (query.database ?? name)
      const own = databases?.filter((each, at) => isMeant(databaseName(each, at)))
      return own?.some((each) => ports.includes(portOf(each) ?? 0)) ?? isMeant(service.name)
    }
    const line = [command].flat().join(' ')
    const words = line.split(/\W+/)
    if (service.env !== undefined && words.includes(service.env)) return true
    return [...words.map(Number), ...portsIn(line, variables)].some((port) => ports.includes(port))
  }
  const commands = [
    ...givenCommands(plan),
    ...expect.flatMap((each) => ('command' in each ? [each.command] : [])),
  ]
  const completed = services?.map((service) => ({
    ...service,
    readers: commands.filter((command) => reads(command, service)).map(String),
  }))
  return completed ? { ...plan, services: completed } : plan
}

/**
 * The services with a proxy, if a store or a total reads none of them: the database that it reads may be another one,
 * as with a proxy in front of a cache.
 */
export function unrelatedServices(plan: Plan): readonly string[] {
  const { stores = [], services = [], totals = [] } = plan
  const proxied = services.filter(
    ({ env }) => !stores.some((it) => 'receiver' in it && it.receiver === env),
  )
  const isRelated =
    givenCommands(plan).every((it) => proxied.some(({ readers }) => readers?.includes(`${it}`))) &&
    [...stores, ...totals].every(
      ({ table }) => !table || proxied.some(({ name }) => name === table.service),
    )
  return isRelated ? [] : proxied.map(({ name }) => name)
}

/** Whether each database is a file of SQLite, and no command may read another one. */
export function checksOnlyFiles(plan: Plan, variables: Variables = {}): boolean {
  const isFile = ({ env = '', address = variables[env] ?? '' }: DatabasePlan): boolean => {
    const found = databaseAddress(address)
    return typeof found !== 'string' && found.dialect === 'sqlite'
  }
  return (
    plan.databases?.every(isFile) === true &&
    givenCommands(plan).every((it) => queryOf(it) !== undefined) &&
    !plan.expect?.some((it) => 'command' in it)
  )
}

/** Those of the stores and totals that were not found in a database. */
function givenCommands({ stores = [], totals = [] }: Plan): Command[] {
  return [
    ...stores.flatMap((it) => ('stored' in it && !it.table ? [it.stored] : [])),
    ...totals.flatMap((it) => (it.table ? [] : [it.command])),
  ]
}

/** The ports that a line names, also through a variable or a URL; otherwise those that its client takes. */
function portsIn(line: string, variables: Variables): number[] {
  const filled = line.replace(/(?:\$\{?(?:env:)?|%)(\w+)[}%]?/g, (_, name) => variables[name] ?? '')
  const named = [
    // For MySQL's client, `-p` is followed by the password.
    ...[...filled.replace(MYSQL_PASSWORD, '').matchAll(PORT)].map(([, port]) => Number(port)),
    ...(filled.match(/\w+:\/\/[^\s'"]+/g) ?? []).flatMap((url) => serviceAddress(url)?.port ?? []),
  ]
  if (named.length > 0) return named
  return CLIENTS.filter(([client]) => client.test(line)).map(([, names, port]) =>
    Number(names.map((name) => variables[name]).find(Boolean) ?? port),
  )
}
