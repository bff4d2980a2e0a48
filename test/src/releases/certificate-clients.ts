// The cluster and the clients of `certificates.tar.gz`, for the release that writes it and for the test that opens it.
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Cluster } from 'actorlog'

/** Each client's common name, and OpenSSL's mask for the type of string that holds it. */
export const CERTIFICATES = {
  utf8: { name: 'Jürgen', mask: 0x2000 },
  bmp: { name: 'mallory', mask: 0x800 },
  bmpAccent: { name: 'Zoë', mask: 0x800 },
  t61: { name: 'Müller', mask: 0x4 },
} as const

/** Java 17 spells this name as it does that of `t61`. */
export const LOOKALIKE = { name: 'Möller', mask: 0x4 } as const

/** The values of `ssl.principal.mapping.rules`. The ACLs name each client under both. */
export const MAPPING_RULES = ['DEFAULT', 'RULE:^CN=(.*),O=.*$/$1/U'] as const

/** Starts the cluster whose data and certificates are in `parent`. */
export function startWithCertificates(
  library: typeof Cluster,
  parent: string,
  settings: Readonly<Record<string, string>>,
): Promise<Cluster> {
  const config = {
    listeners: 'SSL://127.0.0.1:9092',
    'ssl.keystore.type': 'PEM',
    'ssl.keystore.location': join(parent, 'certificates/broker.pem'),
    'ssl.truststore.type': 'PEM',
    'ssl.truststore.location': join(parent, 'certificates/authority.pem'),
    'ssl.client.auth': 'required',
    'delegation.token.secret.key': 'key of the test',
    'log.index.size.max.bytes': 4096,
    ...settings,
  }
  const dir = join(parent, 'data')
  return library.start({ brokers: 1, storage: 'durable', dir, port: 'auto', acl: true, config })
}

/** Connects with the certificate of that name. */
export function connectAs(
  library: typeof Cluster,
  { bootstrapServers }: Cluster,
  parent: string,
  client: string,
): ReturnType<typeof Cluster.connect> {
  const read = (name: string) => readFileSync(join(parent, `certificates/${name}.pem`), 'utf8')
  const tls = { ca: read('authority'), cert: read(client), key: read(client) }
  return library.connect(bootstrapServers, { tls })
}
