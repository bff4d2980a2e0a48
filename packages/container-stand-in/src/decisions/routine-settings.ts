// Which settings and files of a container are worth no warning: those that a module adds, and those that Apache Kafka
// needs only to reach other nodes.
import { posix } from 'node:path'
import { settingOfVariable } from '@actorlog/config'
import { settingOf } from './broker-variables.ts'
import { protocolOf } from './listeners.ts'
import type { Texts } from './requests.ts'

const BETWEEN_NODES =
  /^(process\.roles|controller\.quorum\.(voters|bootstrap\.servers)|early\.start\.listeners|inter\.?broker\.listener\.name|security\.inter\.broker\.protocol|sasl\.mechanism\.(inter\.broker|controller)\.protocol|listener\.name\.controller\..*|(listener\.name\..*\.)?ssl\.(endpoint\.identification\.algorithm|secure\.random\.implementation))$/
/** The images demand some of these beside the others, and a trust store even if no client has a certificate. */
const STORE_VARIABLE =
  /^KAFKA_SSL_((KEY|TRUST)STORE_(FILENAME|LOCATION)|(KEY|KEYSTORE|TRUSTSTORE)_(CREDENTIALS|PASSWORD))$/
/** Bitnami's image demands these with SASL. */
const NODE_LOGIN = /^KAFKA_(INTER_BROKER|CONTROLLER)_(USER|PASSWORD)$/
const SECRET_FOLDERS = [
  '/etc/kafka/secrets',
  '/opt/bitnami/kafka/config/certs',
  '/bitnami/kafka/config/certs',
]
/** Strimzi's module writes these for every broker. */
const OF_STRIMZI = [
  'num.network.threads=3',
  'num.io.threads=8',
  'num.recovery.threads.per.data.dir=1',
  'socket.send.buffer.bytes=102400',
  'socket.receive.buffer.bytes=102400',
  'log.dirs=/tmp/default-log-dir',
]

export function isBetweenNodes(setting: string): boolean {
  return BETWEEN_NODES.test(setting)
}

/** The names of such variables, and of such settings in the file. */
export function routineNames(
  env: Texts,
  file: ReadonlyMap<string, string>,
  hasZooKeeper: boolean,
): string[] {
  const isRoutine = (setting = ''): boolean =>
    isBetweenNodes(setting) || (hasZooKeeper && setting === 'zookeeper.connect')
  const isSecured = hasTls((name) => settingOf(name, env, file))
  return [
    ...Object.keys(env).filter(
      (it) =>
        isRoutine(settingOfVariable(it)) ||
        NODE_LOGIN.test(it) ||
        (isSecured && STORE_VARIABLE.test(it)),
    ),
    ...[...file.keys()].filter(
      (it) => isRoutine(it) || OF_STRIMZI.includes(`${it}=${file.get(it)}`),
    ),
  ]
}

/** Tests copy these folders whole, with the keys of their clients and their authority. */
export function keyFolders(settings: Texts): string[] {
  if (!hasTls((name) => settings[name])) return []
  const stores = Object.entries(settings).filter(([name]) => /\bssl\.\w+\.location$/.test(name))
  return [...SECRET_FOLDERS, ...stores.map(([, path]) => posix.dirname(path))]
}

function hasTls(valueOfSetting: (name: string) => string | undefined): boolean {
  const listeners = valueOfSetting('listeners') ?? valueOfSetting('advertised.listeners') ?? ''
  const map = {
    'listener.security.protocol.map': valueOfSetting('listener.security.protocol.map') ?? '',
  }
  return listeners
    .split(',')
    .some((it) => protocolOf(it.replace(/:.*/s, '').trim().toUpperCase(), map).endsWith('SSL'))
}
