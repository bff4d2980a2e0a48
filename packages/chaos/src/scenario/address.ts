// What an address means: to the reader of a database, and to the proxy of a service.

import {
  type AddressParts,
  addressParts,
  decoded,
  INVALID_URL,
  plainParts,
  SEVERAL_HOSTS,
} from './address-forms.ts'

/** A server of PostgreSQL, MySQL or MariaDB. */
export interface ServerAddress {
  readonly dialect: 'postgres' | 'mysql'
  /** A name, an IP address, or the path of a Unix socket. */
  readonly host: string
  readonly port: number
  readonly user: string | undefined
  readonly password: string | undefined
  readonly database: string | undefined
  /** The schemas in which PostgreSQL looks for a table that a query names without one. */
  readonly schemas: readonly string[]
  /**
   * `if-needed`: only if the server refuses a plain connection. `verify-ca`: the certificate's authority is checked.
   * `verified`: its host name too.
   */
  readonly tls: 'never' | 'if-needed' | 'always' | 'verify-ca' | 'verified'
  /** The paths of the certificate to trust, and of the client's certificate and key. */
  readonly tlsFiles: { readonly [Part in 'ca' | 'cert' | 'key']?: string }
}

/** A file of SQLite. Libraries disagree about what some URLs mean, so the first of the paths that exists is taken. */
export interface FileAddress {
  readonly dialect: 'sqlite'
  readonly paths: readonly [string, ...string[]]
}

/** A server of MongoDB. Without a `database`, all of its databases are read. */
export interface MongoAddress
  extends Pick<ServerAddress, 'host' | 'port' | 'user' | 'password' | 'database'> {
  readonly dialect: 'mongodb'
  /** For the driver, which knows its options. */
  readonly url: string
}

export type DatabaseAddress = ServerAddress | MongoAddress | FileAddress

type Variables = Readonly<Record<string, string | undefined>>

/** Where a service listens. */
interface ServiceAddress {
  readonly host: string
  readonly port: number
  /** The same text with a proxy on this machine in its place. */
  via(port: number): string
}

const USUAL_PORTS: Readonly<Record<string, number>> = {
  ...{ postgres: 5432, mysql: 3306, mongodb: 27_017 },
  ...{ redis: 6379, rediss: 6379, amqp: 5672, amqps: 5671, http: 80, https: 443 },
}
const PRODUCTS = { postgres: 'PostgreSQL', mysql: 'MySQL', mongodb: 'MongoDB' }
const PORT_MAX = 65_535
const SQLITE_URL = /^(?:(?:jdbc:)?sqlite3?(?:\+\w+)?:)(?:file:)?|^file:|^data ?source=/i
const TLS_MODES: readonly (readonly [RegExp, ServerAddress['tls']])[] = [
  [/^(disabled?|false|0|none)$/i, 'never'],
  [/^(allow|prefer(red)?|)$/i, 'if-needed'],
  // The driver mysql2 takes the options of `tls.connect` as JSON, and checks the certificate unless they forbid it.
  [/^verify[_-]?ca$|^\{(?!.*"rejectUnauthorized"\s*:\s*false)/i, 'verify-ca'],
  [/^verify/i, 'verified'],
]
const FORMS =
  'is no address of a database; write postgres://user@host:5432/name, mysql://user@host:3306/name, mongodb://host:27017/name, or the path of a file of SQLite, such as ./shop.db'

/**
 * The address, or a clause that says why it is none. The clause never quotes the text, which may hold a password.
 * What the text leaves out is taken from the variables beside `variable`, as `X_USERNAME` is beside `X_URL`.
 */
export function databaseAddress(
  given: string,
  variables: Variables = {},
  variable = '',
): DatabaseAddress | string {
  const text = given.trim()
  if (SQLITE_URL.test(text) || text === ':memory:') return fileAddress(text)
  const parts = addressParts(text)
  if (typeof parts === 'string') return parts
  if (!parts?.scheme) return /^[^=@]*([/\\]|\.[a-z]\w*$)/i.test(text) ? fileAddress(text) : FORMS
  const { scheme: dialect, settings } = parts
  if (dialect !== 'postgres' && dialect !== 'mysql' && dialect !== 'mongodb')
    return `is an address of ${dialect}, and actorlog reads only PostgreSQL, MySQL, MariaDB, MongoDB and SQLite; use --service, and --stored with a command that prints the ids`
  const beside = (...ends: string[]): string | undefined =>
    variable === ''
      ? undefined
      : ends.map((end) => variables[variable.replace(/(URL|URI|DSN)?$/, end)]).find(Boolean)
  const usual = (name: string): string | undefined =>
    dialect === 'postgres' ? variables[`PG${name}`] : undefined
  const setting = (...names: string[]): string | undefined =>
    names.map((name) => settings.get(name)).find(Boolean)
  const { host, port } = placeOf(parts, variables)
  const database = setting('dbname', 'database') ?? usual('DATABASE')
  if (host.includes(',')) return SEVERAL_HOSTS
  if (port === undefined) return 'has no valid port'
  if (dialect === 'mysql' && database === undefined)
    return 'names no database; add it behind the port, as in mysql://user@host:3306/shop'
  const user =
    setting('user', 'username', 'userid', 'uid') ?? beside('USERNAME', 'USER') ?? usual('USER')
  const password = setting('password', 'pwd') ?? beside('PASSWORD') ?? usual('PASSWORD')
  if (dialect === 'mongodb') {
    // A URL names `admin` for its login, and not for its data.
    const own = database === 'admin' ? undefined : database
    return { dialect, host, port, user, password, database: own, url: text }
  }
  const path = /search_path=(\S+)/.exec(setting('options') ?? '')?.[1]
  const ca = setting('sslrootcert', 'sslca') ?? usual('SSLROOTCERT')
  const key = setting('sslkey') ?? usual('SSLKEY')
  const cert = key && (setting('sslcert') ?? usual('SSLCERT'))
  const tlsFiles = Object.entries({ ca: ca?.replace(/^system$/, ''), cert, key })
  const mode =
    setting('sslmode', 'ssl', 'tls', 'requiressl') ??
    usual('SSLMODE') ??
    (ca === 'system' ? 'verify-full' : '')
  return {
    ...{ dialect, host, port, database },
    ...{ user, password },
    schemas: (setting('schema', 'currentschema', 'searchpath') ?? path)?.split(',') ?? [],
    tls: TLS_MODES.find(([pattern]) => pattern.test(mode))?.[1] ?? 'always',
    tlsFiles: Object.fromEntries(tlsFiles.filter(([, file]) => file)),
  }
}

/** `the PostgreSQL database shop at localhost:5432`. */
export function addressText(address: DatabaseAddress): string {
  if (address.dialect === 'sqlite') return `the SQLite file ${address.paths.join(' or ')}`
  const {
    dialect,
    database = dialect === 'postgres' ? address.user : undefined,
    host,
    port,
  } = address
  const name = [PRODUCTS[dialect], 'database', database ?? []].flat()
  return `the ${name.join(' ')} at ${host.startsWith('/') ? host : `${host}:${port}`}`
}

/** Undefined if no proxy can take the place of that server. */
export function serviceAddress(
  given: string,
  variables: Variables = {},
): ServiceAddress | undefined {
  const found = proxied(given, variables)
  return typeof found === 'string' ? undefined : found
}

/** Why `serviceAddress` refuses a text, without quoting it. `otherwise` is for a text without a host and a port. */
export function whyNoAddress(
  given: string,
  otherwise = 'must be host:port, a URL with a port, or a port; a file such as that of SQLite is no service',
  variables: Variables = {},
): string {
  const found = proxied(given, variables)
  return typeof found === 'string' ? found : otherwise
}

/** Otherwise a driver of MongoDB asks a replica set for its members, and connects to those. */
export function withDirectConnection(url: string): string {
  const [start = '', query = ''] = url.split(/\?(.*)/s)
  const others = query.split('&').filter((it) => it !== '' && !/^directConnection=/i.test(it))
  const path = /\/\/.*\//.test(start) ? start : `${start}/`
  return `${path}?${[...others, 'directConnection=true'].join('&')}`
}

/** A clause says why a client would go past the proxy. */
function proxied(given: string, variables: Variables): ServiceAddress | string | undefined {
  const parsed = addressParts(given.trim())
  // Some drivers of SQL take a slash in a password, and their proxy needs only the host and the port.
  const parts =
    parsed === INVALID_URL && !/^\s*mongodb/i.test(given)
      ? (plainParts(given.trim()) ?? parsed)
      : parsed
  if (typeof parts !== 'object') return parts
  const { settings, hasSecondPlace } = parts
  const { host, port } = placeOf(parts, variables)
  if (host.includes(',')) return SEVERAL_HOSTS
  if (hasSecondPlace || settings.has('hostaddr'))
    return 'has a second host or port as a parameter; give one'
  if (host.startsWith('/')) return 'names a Unix socket; give a host and port'
  // Without a host, many drivers take a Unix socket.
  if (port === undefined || !settings.has('host')) return undefined
  // The name is kept where it can be: a certificate may be made out to it.
  const via = (to: number): string => parts.at(host === 'localhost' ? host : '127.0.0.1', to)
  return {
    host,
    port,
    via: settings.has('replicaset') ? (to) => withDirectConnection(via(to)) : via,
  }
}

function placeOf(
  { scheme, settings }: AddressParts,
  variables: Variables,
): { readonly host: string; readonly port: number | undefined } {
  const { PGHOST, PGPORT }: Variables = scheme === 'postgres' ? variables : {}
  const names =
    scheme === 'postgres' || scheme === 'mysql'
      ? ['unixsocket', 'socket', 'socketpath', 'host', 'server']
      : ['host']
  const host = names.map((name) => settings.get(name)).find(Boolean) ?? PGHOST ?? 'localhost'
  const port = Number(settings.get('port') ?? PGPORT ?? USUAL_PORTS[scheme])
  const isValid = Number.isInteger(port) && port >= 1 && port <= PORT_MAX
  return { host: host.replace(/^\[|\]$/g, ''), port: isValid ? port : undefined }
}

function fileAddress(text: string): FileAddress | string {
  const isUrl = SQLITE_URL.test(text)
  const path = isUrl ? decoded(text.replace(SQLITE_URL, '').replace(/[?;].*/s, '')) : text
  if (/^\/*(:memory:)?$/.test(path) || /mode=memory/i.test(text))
    return "is a database in the application's memory, which no other process can read; give it a file"
  if (!isUrl) return { dialect: 'sqlite', paths: [path] }
  // Prisma counts from the folder of its schema.
  if (/^file:(?![/\\]|\w:)/i.test(text))
    return { dialect: 'sqlite', paths: [path, `prisma/${path.replace(/^\.\//, '')}`] }
  const rest = path.replace(/^\/\/(\/(?=\w:))?/, '')
  // For SQLAlchemy and Django, `sqlite:///shop.db` is a relative path. For others it is an absolute one.
  const isRelative = /^sqlite[^:]*:\/\/\//i.test(text) && rest.startsWith('/')
  if (!isRelative) return { dialect: 'sqlite', paths: [rest] }
  return {
    dialect: 'sqlite',
    paths: rest.startsWith('//') ? [rest.slice(1)] : [rest.slice(1), rest],
  }
}
