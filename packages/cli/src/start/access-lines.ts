// What the banner says about listeners: who can connect, and the settings that common clients need. It never has a
// password.

import { ADMIN_LISTENER } from '@actorlog/access'
import type { ListenerAddresses } from '@actorlog/broker'
import { isLoopback } from '@actorlog/listeners/addresses'
import { printable, shellWord } from '@actorlog/user-io/text'
import type { StartOptions } from './start-options.ts'

/** A listener as it is shown. */
export interface ShownListener extends ListenerAddresses {
  /** The SASL mechanisms. */
  readonly mechanisms: readonly string[]
  readonly needsCertificate: boolean
}

/** The listeners that users have asked for. */
export function shownListeners(
  options: StartOptions,
  addresses: readonly ListenerAddresses[],
): ShownListener[] {
  return addresses.flatMap((address) => {
    const listener = options.listeners?.find(({ name }) => name === address.name)
    if (listener === undefined || listener.name === ADMIN_LISTENER) return []
    const mechanisms = listener.sasl?.mechanisms.map(({ name }) => name) ?? []
    return { ...address, mechanisms, needsCertificate: listener.tls?.clientAuth === 'required' }
  })
}

/** One line for each listener. */
export function accessLines(listeners: readonly ShownListener[]): string[] {
  return listeners.map((listener) => {
    const { name, host, protocol, mechanisms, bootstrapServers, advertised } = listener
    const proofs = [
      ...(listener.needsCertificate ? ['client certificate'] : []),
      ...(mechanisms.length > 0 ? [`SASL ${mechanisms.join(' or ')}`] : []),
    ]
    const parts = [
      isLoopback(host) ? 'this machine only' : `other machines too (${host})`,
      ...(protocol.endsWith('SSL') ? ['TLS'] : []),
      ...(proofs.length > 0 ? proofs : ['no password']),
      ...(advertised === bootstrapServers ? [] : [`advertised as ${advertised}`]),
    ].join(', ')
    return listeners.length === 1 ? parts : `${name} ${bootstrapServers}: ${parts}`
  })
}

/** The settings of common clients for the first listener that `--tls` or `--sasl` has secured. */
export function clientLines(
  listeners: readonly ShownListener[],
  { caFile, user }: NonNullable<StartOptions['hints']>,
): string[] {
  const listener = listeners.find(({ protocol }) => protocol !== 'PLAINTEXT')
  if (listener === undefined || (caFile === undefined && user === undefined)) return []
  const { protocol, mechanisms } = listener
  const ca = protocol.endsWith('SSL') ? caFile : undefined
  const mechanism = mechanisms.find((it) => it !== 'OAUTHBEARER')
  const name = user ?? 'USER'
  const module = mechanism === 'PLAIN' ? 'plain.PlainLoginModule' : 'scram.ScramLoginModule'
  const quoted = (text: string): string => JSON.stringify(text)
  const librdkafka = [
    `security.protocol=${protocol}`,
    ca && `ssl.ca.location=${ca}`,
    mechanism && `sasl.mechanism=${mechanism}`,
    mechanism && `sasl.username=${name}`,
    mechanism && 'sasl.password=PASSWORD',
  ].flatMap((it) => (it ? `-X ${shellWord(it)}` : []))
  const java = [
    `security.protocol=${protocol}`,
    ca && 'ssl.truststore.type=PEM',
    ca && `ssl.truststore.location=${ca.replaceAll('\\', '/')}`,
    mechanism && `sasl.mechanism=${mechanism}`,
    mechanism &&
      `sasl.jaas.config=org.apache.kafka.common.security.${module} required username=${quoted(name)} password="PASSWORD";`,
  ].flatMap((it) => it || [])
  const kafkajs = [
    ca && `ssl: { ca: [fs.readFileSync(${quoted(ca)})] },`,
    mechanism &&
      `sasl: { mechanism: "${mechanism.toLowerCase()}", username: ${quoted(name)}, password: "PASSWORD" },`,
  ].flatMap((it) => it || [])
  const block = (title: string, lines: readonly string[]): string[] =>
    lines.map((line, at) => `${(at === 0 ? title : '').padEnd(18)}${printable(line)}`)
  return [
    ...block('kcat, librdkafka', [librdkafka.join(' ')]),
    ...block('Java', java),
    ...block('kafkajs', kafkajs),
  ]
}
