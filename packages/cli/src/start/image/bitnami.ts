// What Bitnami's image adds to the settings: lists of users, certificates under fixed names, and its own defaults.

import { existsSync } from 'node:fs'
import { posix } from 'node:path'
import type { StaticUser } from '@actorlog/access'
import { readTextFile, withoutPemComments } from '@actorlog/user-io/input'
import { usageError } from '../../command-error.ts'
import type { Block } from './block.ts'
import { applyJaasFile, namedJaasFile, plainJaas } from './jaas-file.ts'
import { isBitnamiNode } from './variables.ts'

const SCRAM = ['SCRAM-SHA-256', 'SCRAM-SHA-512'] as const
const DEFAULTS = "the defaults of Bitnami's image"
const DEFAULT_NAME = 'user'
const DEFAULT_PASSWORD = 'bitnami'

interface Given {
  readonly name: string
  readonly value: string
}

interface Login {
  readonly name: string
  readonly password: string
  readonly isDefault?: true
}

/** The users for SCRAM. */
export interface ScramUsers {
  readonly users: readonly StaticUser[]
  /** Those with the image's password. They are not stored, so that it ends with the warning about it. */
  readonly defaultUsers: readonly StaticUser[]
}

export const NO_USERS: ScramUsers = { users: [], defaultUsers: [] }

/** Takes the certificates from the image's folders, and then asks clients for theirs, as the image does. */
export function applyBitnamiTls(block: Block): void {
  const listeners = block.listeners.filter(({ hasTls }) => hasTls)
  if (listeners.length === 0) return
  const type = given(block, 'KAFKA_TLS_TYPE')
  const isPem = type?.value.toUpperCase() === 'PEM'
  const mountedStore = (name: string): string | undefined =>
    mounted(block, posix.join('certs', `kafka.${name}.${isPem ? 'pem' : 'jks'}`))
  const keyStore = mountedStore('keystore')
  const derive = (setting: string, variable: Given | undefined, usual?: string): void => {
    const value = variable?.value ?? (keyStore === undefined ? undefined : usual)
    if (value !== undefined) block.setDefault(setting, value, variable?.name ?? DEFAULTS)
  }
  const isOwn = keyStore !== undefined && !block.hasListenerSetting(/^ssl\.keystore\.(loc|key)/)
  if (isOwn && isPem) {
    const read = (path: string): string => readTextFile(block.hostPath(path), withoutPemComments)
    derive('ssl.keystore.certificate.chain', undefined, read(keyStore))
    derive('ssl.keystore.key', undefined, read(keyStore.replace(/pem$/, 'key')))
  } else if (isOwn) derive('ssl.keystore.location', undefined, keyStore)
  if (isOwn && type !== undefined) block.use(type.name)
  derive(
    'ssl.truststore.location',
    given(block, 'KAFKA_TLS_TRUSTSTORE_FILE'),
    mountedStore('truststore'),
  )
  const password = secret(block, 'KAFKA_CERTIFICATE_PASSWORD')
  for (const store of isPem ? ['key'] : ['key', 'keystore', 'truststore'])
    derive(`ssl.${store}.password`, password)
  // It does not apply to listeners with SASL.
  if (listeners.some(({ hasSasl }) => !hasSasl))
    derive('ssl.client.auth', given(block, 'KAFKA_TLS_CLIENT_AUTH'), 'required')
  for (const { name } of listeners) {
    const own = block.variable(`KAFKA_TLS_${name.toUpperCase()}_CLIENT_AUTH`)
    derive(`listener.name.${name}.ssl.client.auth`, own)
  }
}

/** Gives the listeners their users for PLAIN, and returns those for SCRAM. `hasUsers`: from flags or a file. */
export function applyBitnamiSasl(block: Block, hasUsers: boolean): ScramUsers {
  const listeners = block.listeners.filter(({ hasSasl }) => hasSasl)
  if (listeners.length === 0) return NO_USERS
  const mechanisms = given(block, 'KAFKA_CFG_SASL_ENABLED_MECHANISMS')
  if (listeners.some((it) => block.mechanismsOf(it).length === 0)) {
    const value = mechanisms?.value ?? ['PLAIN', ...SCRAM].join()
    block.set('sasl.enabled.mechanisms', value, mechanisms?.name ?? DEFAULTS)
  }
  const named = namedJaasFile(block)
  const usual = mounted(block, 'kafka_jaas.conf')
  // The image writes the file of that name itself, or does without it.
  const isLeftToImage =
    named?.path.endsWith('/kafka_jaas.conf') && !existsSync(block.hostPath(named.path))
  const file =
    named !== undefined && !isLeftToImage
      ? named
      : usual && { path: usual, origin: named?.origin ?? DEFAULTS }
  if (file) applyJaasFile(block, file)
  const hasOthers = hasUsers || Boolean(file) || block.hasListenerSetting(/sasl\.jaas\.config$/)
  const clients = clientUsers(block, !hasOthers && isBitnamiNode(block.variables))
  const brokerListener = block.kafka('INTER_BROKER_LISTENER_NAME')?.value ?? 'INTERNAL'
  for (const listener of listeners) {
    const setting = `listener.name.${listener.name}.plain.sasl.jaas.config`
    if (!block.mechanismsOf(listener).includes('plain') || setting in block.properties) continue
    const isForBrokers = listener.name === brokerListener.toLowerCase()
    const users = [...(isForBrokers ? brokerUser(block) : []), ...clients()]
    const origin = block.variable('KAFKA_CLIENT_USERS')?.name ?? DEFAULTS
    if (users.length > 0) block.set(setting, plainJaas(users), origin)
  }
  const scram = SCRAM.filter((mechanism) =>
    listeners.some((it) => block.mechanismsOf(it).includes(mechanism.toLowerCase())),
  )
  if (scram.length === 0) return NO_USERS
  const between = block.kafka('SASL_MECHANISM_INTER_BROKER_PROTOCOL')?.value
  const ofBrokers = scram.filter((mechanism) => mechanism === between)
  const all = [
    ...clients().map((user) => ({ ...user, mechanisms: scram })),
    ...(ofBrokers.length > 0 ? brokerUser(block) : []).map((it) => ({
      ...it,
      mechanisms: ofBrokers,
    })),
  ]
  return {
    users: all.filter((it) => !it.isDefault),
    defaultUsers: all.filter((it) => it.isDefault),
  }
}

/** The variables count as applied once the returned function is called. */
function clientUsers(block: Block, takesDefault: boolean): () => readonly Login[] {
  let users: readonly Login[] | undefined
  const read = (): readonly Login[] => {
    const names = given(block, 'KAFKA_BROKER_USER') ?? given(block, 'KAFKA_CLIENT_USERS')
    const passwords =
      secret(block, 'KAFKA_BROKER_PASSWORD') ?? secret(block, 'KAFKA_CLIENT_PASSWORDS')
    if (names === undefined && passwords === undefined && !takesDefault) return []
    const items = (list: Given | undefined, usual: string): string[] =>
      list?.value.split(/[,;\s]+/).filter(Boolean) ?? [usual]
    const all = items(passwords, DEFAULT_PASSWORD)
    const logins = items(names, DEFAULT_NAME).map((name, at) => ({ name, password: all[at] ?? '' }))
    if (logins.length !== all.length)
      throw usageError('KAFKA_CLIENT_USERS and KAFKA_CLIENT_PASSWORDS must have as many items')
    for (const variable of [names, passwords]) if (variable) block.use(variable.name)
    if (passwords !== undefined) return logins
    block.warnings.push(
      `DEFAULT PASSWORD: as in Bitnami's image, ${logins[0]?.name} has the password ${DEFAULT_PASSWORD}; set KAFKA_CLIENT_PASSWORDS`,
    )
    return logins.map((it) => ({ ...it, isDefault: true }))
  }
  return () => (users ??= read())
}

/** Brokers here do not log in, so this user exists only if it is given a password. */
function brokerUser(block: Block): Login[] {
  const password = secret(block, 'KAFKA_INTER_BROKER_PASSWORD')
  if (password === undefined) return []
  const name = given(block, 'KAFKA_INTER_BROKER_USER')
  for (const variable of [name, password]) if (variable) block.use(variable.name)
  return [{ name: name?.value ?? DEFAULT_NAME, password: password.value }]
}

/** A variable, or the content of the file that `NAME_FILE` names. */
function given(block: Block, name: string): Given | undefined {
  const file = block.variable(`${name}_FILE`)
  if (file === undefined) return block.variable(name)
  block.skip(name, 'the content of a file counts instead')
  const content = block.read(file.name, () => readTextFile(block.hostPath(file.value)))
  return { name: file.name, value: content.trim() }
}

function secret(block: Block, name: string): Given | undefined {
  const found = given(block, name)
  return found && { ...found, value: block.providers.resolve('password', found.value, found.name) }
}

/** The two places where the image looks for a file. */
export function bitnamiPaths(block: Block, name: string): string[] {
  const folder = block.variable('KAFKA_MOUNTED_CONF_DIR')?.value ?? '/bitnami/kafka/config'
  return [folder, '/opt/bitnami/kafka/config'].map((each) => posix.join(each, name))
}

function mounted(block: Block, name: string): string | undefined {
  const folder = block.variable('KAFKA_MOUNTED_CONF_DIR')
  const found = bitnamiPaths(block, name).find((path) => existsSync(block.hostPath(path)))
  if (found !== undefined && folder !== undefined) block.use(folder.name)
  return found
}
