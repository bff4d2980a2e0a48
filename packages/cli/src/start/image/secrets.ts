// The key stores of the Apache and Confluent images: variables name files in one folder, for the stores and for their
// passwords.

import { isAbsolute, posix } from 'node:path'
import { readPasswordFile } from '../../input/password-file.ts'
import type { Block } from './block.ts'

const FOLDER = '/etc/kafka/secrets'
const SETTINGS = {
  KAFKA_SSL_KEYSTORE_FILENAME: 'ssl.keystore.location',
  KAFKA_SSL_KEYSTORE_CREDENTIALS: 'ssl.keystore.password',
  KAFKA_SSL_KEY_CREDENTIALS: 'ssl.key.password',
  KAFKA_SSL_TRUSTSTORE_FILENAME: 'ssl.truststore.location',
  KAFKA_SSL_TRUSTSTORE_CREDENTIALS: 'ssl.truststore.password',
}

/** An absolute name is taken as it is, for a start outside a container. */
export function applySecrets(block: Block): void {
  if (!block.listeners.some(({ hasTls }) => hasTls)) return
  const needsTrust = block.hasListenerSetting(/ssl\.client\.auth$/, /requ/i)
  // Only then do the scripts look at these variables, and overwrite those of the settings.
  const overrides = block.properties['advertised.listeners']?.includes('SSL://') === true
  for (const [name, setting] of Object.entries(SETTINGS)) {
    const variable = block.variable(name)
    if (variable === undefined || (name.includes('TRUST') && !needsTrust)) continue
    if (setting in block.properties && !(overrides && block.isFromVariable(setting))) {
      block.skip(name, `another value of ${setting} counts`)
      continue
    }
    const path = isAbsolute(variable.value) ? variable.value : posix.join(FOLDER, variable.value)
    const isStore = name.endsWith('FILENAME')
    const value = isStore
      ? path
      : block.read(name, () => readPasswordFile(block.hostPath(path), block.warn))
    block.set(setting, block.providers.resolve(setting, value, name), name)
  }
}
