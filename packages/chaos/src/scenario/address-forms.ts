// Splits the address of a server into its settings, in the forms that the drivers of various languages take.

/** What an address says. */
export interface AddressParts {
  /** In small letters, and the same for all names of one kind of database. Empty for `host:port`. */
  readonly scheme: string
  /** By their names in small letters, without spaces, dashes and underscores. */
  readonly settings: ReadonlyMap<string, string>
  /** Whether a parameter overrides the host or the port, in some drivers. */
  readonly hasSecondPlace?: boolean
  /** The same text with another host and port. */
  at(host: string, port: number): string
}

type Fields = Readonly<Record<string, string | undefined>>

export const SEVERAL_HOSTS = 'lists several hosts; give one'
export const INVALID_URL = 'is no valid URL; in a password, write / as %2F and ? as %3F'
const SCHEME = /^(?:jdbc:|r2dbc:(?:pool:)?)?([a-z][a-z\d]*)(?:\+[\w+]+)?:(?=\/\/)/i
const DATABASE_SCHEMES: readonly (readonly [RegExp, string])[] = [
  [/^(postgres(ql)?|pgsql|pgx\d?|postgis)$/i, 'postgres'],
  [/^(mysql2?|mariadb)$/i, 'mysql'],
  [/^mongodb$/i, 'mongodb'],
]
const URL_REST =
  /^\/\/(?:([^/?]*)@)?(\[[^\]]*\]|[^/?:;]*)(?::(\d*))?((?:[/;]([^?]*))?(?:\?(.*))?)$/s
/** `user:password@tcp(host:port)/database?settings`, as Go's driver for MySQL takes it. */
const GO_DSN =
  /^((?:mysql:\/\/)?(?:(.*)@)?)(?:(?:tcp|unix)?\(([^)]*)\)|(?<=@))(\/([^/?]*)(?:\?(.*))?)$/s
const KEYWORD = /(\w+)\s*=\s*(?:'((?:\\.|[^'\\])*)'|((?:\\.|\S)*))/g
/** In .NET's form, quotes let a value have a semicolon. */
const NET_KEYWORD = /([^=;]+)=\s*(?:"((?:""|[^"])*)"|'((?:''|[^'])*)'|([^;]*))/g
const PARAMETER = /(?<=[?&])(\w+)=[^&]*/g
/** `host:port` at the start, or behind `//`, `@` or `tcp(`. */
const HOST_PORT = /(?<=^|\/\/|@|tcp\()(\[[\da-f:]+\]|[\w.-]+):(\d+)(?![^/?;]*@)(?=$|[/?;),])/i
const HOST_LIST = /(\/\/|@|^)[\w.:[\]-]+,[\w.[\]-]+(:\d+)?($|[/?,\s])(?![^/?]*@)/

/** Undefined if the text is not meant for a server. A clause says what is wrong with it, and never quotes it. */
export function addressParts(text: string): AddressParts | string | undefined {
  if (/^\w+\+srv:/i.test(text)) return 'is an SRV name; give the host and port of one server'
  const [start, scheme = ''] = SCHEME.exec(text) ?? []
  if (start === undefined) return goParts(text) ?? keywordParts(text) ?? plainParts(text)
  const go = /@(tcp|unix)\(/.test(text) ? goParts(text) : undefined
  return go ?? urlParts(start, scheme, text.slice(start.length))
}

function urlParts(start: string, scheme: string, rest: string): AddressParts | string | undefined {
  if (/^\/\/([^/?]*@)?[^/?@;]*,[^/?@=]*($|[/?])/.test(rest)) return SEVERAL_HOSTS
  const dialect = DATABASE_SCHEMES.find(([pattern]) => pattern.test(scheme))?.[1]
  const [whole, login, host, port, end = '', database, query] = URL_REST.exec(rest) ?? []
  if (dialect && (whole === undefined || database?.includes('@'))) return INVALID_URL
  // SQL Server has its settings behind semicolons, where an @ ends no login.
  if (whole === undefined || (!dialect && /:\d+;/.test(login ?? '')))
    return plainParts(start + rest)
  // gRPC writes `dns:///host:port`.
  const inPath = !dialect && !host ? plainParts(start + rest) : undefined
  if (inPath !== undefined) return inPath
  const fields = Object.entries({ ...loginOf(login), host, port, database })
  const decodedFields = Object.fromEntries(fields.map(([name, it]) => [name, it && decoded(it)]))
  const hasParameter = /(^|&)(host|port)=/i.test(query ?? '')
  return {
    scheme: dialect ?? scheme.toLowerCase(),
    settings: settingsOf(decodedFields, query),
    hasSecondPlace: hasParameter && Boolean(host || port),
    at: (name, number) =>
      hasParameter
        ? withKeywords(start + rest, PARAMETER, '&', name, number)
        : `${start}//${login === undefined ? '' : `${login}@`}${name}:${number}${end}`,
  }
}

function goParts(text: string): AddressParts | undefined {
  const [whole, start, login, place = '', end, database, query] = GO_DSN.exec(text) ?? []
  if (whole === undefined) return undefined
  return {
    scheme: 'mysql',
    settings: settingsOf(
      { ...loginOf(login), ...hostAndPort(place || 'localhost'), database },
      query,
    ),
    at: (host, port) => `${start}tcp(${host}:${port})${end}`,
  }
}

/** libpq's `host=… dbname=…`, and `Host=…;Database=…` of .NET, where MySQL's driver says `Server`. */
function keywordParts(text: string): AddressParts | undefined {
  if (!/(^|[\s;])(host|server|dbname)\s*=/i.test(text)) return undefined
  const isNet = /;\s*(host|server|port|database)\s*=|^(host|server)=[\w.:-]+;/i.test(text)
  const pairs = isNet
    ? [...text.matchAll(NET_KEYWORD)].map(([, name = '', double, single, plain]) => [
        name.trim(),
        double?.replaceAll('""', '"') ?? single?.replaceAll("''", "'") ?? plain?.trim(),
      ])
    : [...text.matchAll(KEYWORD)].map(([, name, long, short]) => [
        name,
        (long ?? short)?.replace(/\\(.)/g, '$1'),
      ])
  const written = settingsOf(Object.fromEntries(pairs))
  const place = hostAndPort(written.get('host') ?? written.get('server') ?? '')
  const settings = new Map([...written, ...settingsOf(place)])
  return {
    scheme: settings.has('server') && settings.get('port') !== '5432' ? 'mysql' : 'postgres',
    settings,
    at: (host, port) =>
      withKeywords(text, isNet ? NET_KEYWORD : KEYWORD, isNet ? ';' : ' ', host, port),
  }
}

/** A port alone, or any other text with `host:port`. */
export function plainParts(text: string): AddressParts | string | undefined {
  if (/^\d+$/.test(text))
    return {
      scheme: '',
      settings: settingsOf({ host: '127.0.0.1', port: text }),
      at: (_, port) => `${port}`,
    }
  const [whole, host, port] = HOST_PORT.exec(text) ?? []
  if (whole === undefined) return undefined
  if (HOST_LIST.test(text)) return SEVERAL_HOSTS
  return {
    scheme: '',
    settings: settingsOf({ host, port }),
    at: (name, number) => text.replace(HOST_PORT, `${name}:${number}`),
  }
}

/** The first group of `pair` is the name of a setting. */
function withKeywords(
  text: string,
  pair: RegExp,
  separator: string,
  host: string,
  port: number,
): string {
  let hasPort = false
  const replaced = text.replace(pair, (whole, name: string) => {
    if (/^(host|server)$/i.test(name.trim())) return `${name}=${host}`
    if (!/^port$/i.test(name.trim())) return whole
    hasPort = true
    return `${name}=${port}`
  })
  return hasPort
    ? replaced
    : `${replaced}${replaced.endsWith(separator) ? '' : separator}port=${port}`
}

function hostAndPort(place: string): Fields {
  const [, host = place, port] = /^(\[.*\]|[^:]*):(\d+)$/.exec(place) ?? []
  return { host, port }
}

function loginOf(login = ''): Fields {
  const [user, password] = login.split(/:(.*)/s)
  return { user, password }
}

function settingsOf(fields: Fields, query = ''): AddressParts['settings'] {
  const pairs = query.split('&').map((each) => each.split(/=(.*)/s).map(decoded))
  return new Map(
    [...Object.entries(fields), ...pairs].flatMap(([name = '', value]) =>
      value ? [[name.toLowerCase().replace(/[ _-]/g, ''), value] as const] : [],
    ),
  )
}

/** A password is often written with a bare `%`. */
export function decoded(text: string): string {
  try {
    return decodeURIComponent(text)
  } catch {
    return text
  }
}
