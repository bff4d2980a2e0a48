// The flags that start a schema registry, or name one.

import { Option } from 'commander'
import { wholeNumber } from '../globals.ts'
import type { StartOptions } from '../start/start-options.ts'

export const USUAL_REGISTRY_PORT = 8081

/** A port implies the registry. With `--port auto`, its port is chosen too. */
export function schemaRegistryPorts(
  flags: Readonly<Record<string, unknown>>,
): Pick<StartOptions, 'schemaRegistryPorts'> {
  const typed = flags['schemaRegistryPort']
  if (typed === undefined && flags['schemaRegistry'] !== true) return {}
  const port = String(typed ?? (flags['port'] === 'auto' ? 'auto' : USUAL_REGISTRY_PORT))
  return { schemaRegistryPorts: [portOf(port, '--schema-registry-port')] }
}

/** 0 for `auto`. */
export function portOf(typed: string, flag: string): number {
  return typed === 'auto' ? 0 : (wholeNumber(typed, flag, { min: 1, max: 65_535 }) ?? 0)
}

export function registryUrlOption(): Option {
  return new Option(
    '--schema-registry <url>',
    "any registry with Confluent's API; default: $SCHEMA_REGISTRY_URL, or the running cluster's",
  )
}
