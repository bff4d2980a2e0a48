// The sources of a cluster's settings besides flags and properties files: the project's configuration file, and the
// `KAFKA_*` variables of Kafka's container images.

import { existsSync } from 'node:fs'
import { resolve } from 'node:path'
import { usageError } from '../command-error.ts'
import type { Io } from '../io.ts'
import type { Warn } from '../output/warning.ts'

const CONFIG_FILES = ['yaml', 'yml', 'json', 'mjs', 'js'].map((it) => `actorlog.config.${it}`)
/** No client has such a setting. */
const BROKERS_ONLY =
  /^KAFKA_(CFG_)?((ADVERTISED_)?LISTENERS$|LISTENER_(NAME|SECURITY)_|SSL_CLIENT_AUTH$|SASL_ENABLED_)/

/** The file of `--config`, or the one in the current directory; undefined with `--no-config`, or if there is none. */
export function configFilePath(flag: unknown, warn: Warn): string | undefined {
  if (flag === false) return undefined
  if (typeof flag === 'string') return resolve(flag)
  const [first, ...others] = CONFIG_FILES.filter((name) => existsSync(name))
  if (others.length > 0) warn(`${first} is used, not ${others.join(', ')}`)
  return first === undefined ? undefined : resolve(first)
}

/**
 * The variables that name a broker setting, by setting. Others, such as KAFKA_BROKERS and KAFKA_OPTS, are for other
 * programs. So are KAFKA_SSL_* and KAFKA_SASL_*, unless listeners are configured: clients use those names too.
 */
export async function settingVariables(
  env: Io['env'],
  hasListeners: boolean,
  warn: Warn,
): Promise<Map<string, { readonly variable: string; readonly value: string }>> {
  const found = new Map<string, { variable: string; value: string }>()
  const variables = Object.keys(env).filter((name) => name.startsWith('KAFKA_') && env[name])
  if (variables.length === 0) return found
  const { BROKER_KEYS, isListenerSetting, settingOfVariable, whyIgnored } = await import(
    '@actorlog/config'
  )
  const takesSecurity = hasListeners || variables.some((it) => BROKERS_ONLY.test(it))
  for (const variable of variables.sort()) {
    // In the images' spelling, the underscore of a listener's name is often written as one.
    const name = settingOfVariable(variable)?.replace(
      /^listener\.name\.sasl\.(ssl|plaintext)\.(?=(ssl|sasl|plain|scram|oauthbearer|connections)\b)/,
      'listener.name.sasl_$1.',
    )
    const value = env[variable] ?? ''
    if (name === undefined) continue
    if (isListenerSetting(name)) {
      if (takesSecurity) found.set(name, { variable, value })
      continue
    }
    if (BROKER_KEYS.get(name) === undefined) continue
    const why =
      name.startsWith('controller.quorum.') && /voters|servers/.test(name)
        ? 'use --controllers instead'
        : whyIgnored('broker', name, value)
    const fault = BROKER_KEYS.fault(name, value)
    if (why !== undefined) warn(`${variable} has no effect here: ${why}`)
    if (why !== undefined) continue
    if (fault !== undefined) throw usageError(`${variable}: ${fault}`)
    found.set(name, { variable, value })
  }
  return found
}
