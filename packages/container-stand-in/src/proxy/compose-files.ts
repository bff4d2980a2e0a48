// Reads the services in the Compose files that a container's labels name.
// Variables stay as they are written, and `extends`, `include` and `env_file` are not followed.
import { readFile, stat } from 'node:fs/promises'
import * as v from 'valibot'
import { parse } from 'yaml'
import { JSON_BYTES_MAX } from '../decisions/limits.ts'
import { variablesOf } from '../decisions/replacement.ts'
import type { Texts } from '../decisions/requests.ts'
import { FILES_LABEL } from './compose-labels.ts'

const COMPOSE_FILES_MAX = 16
const SERVICE = v.object({
  image: v.optional(v.string()),
  entrypoint: v.optional(v.unknown()),
  command: v.optional(v.unknown()),
  profiles: v.optional(v.array(v.string())),
  environment: v.nullish(v.union([v.array(v.string()), v.record(v.string(), v.unknown())]), []),
})
const FILE = v.object({ services: v.record(v.string(), v.fallback(SERVICE, { environment: [] })) })

/** The fields of a service that actorlog reads. */
export interface ComposeService {
  readonly image?: string | undefined
  readonly entrypoint?: unknown
  readonly command?: unknown
  readonly profiles?: readonly string[] | undefined
  readonly env: Texts
}

/** By name. Empty if any file cannot be read, as when Compose runs in a container, since it may override the others. */
export async function composeServices(labels: Texts): Promise<Map<string, ComposeService>> {
  const services = new Map<string, ComposeService>()
  const paths = labels[FILES_LABEL]?.split(',') ?? []
  if (paths.length > COMPOSE_FILES_MAX) return services
  for (const path of paths) {
    const file = v.safeParse(FILE, await yamlIn(path).catch(() => undefined))
    if (!file.success) return new Map()
    for (const [name, { environment, ...fields }] of Object.entries(file.output.services)) {
      const Env = Array.isArray(environment)
        ? environment
        : Object.entries(environment).map(([key, value]) => `${key}=${value ?? ''}`)
      const earlier = services.get(name)
      const env = { ...earlier?.env, ...variablesOf({ Image: '', Env }) }
      services.set(name, { ...earlier, ...fields, env })
    }
  }
  return services
}

async function yamlIn(path: string): Promise<unknown> {
  const stats = await stat(path)
  if (!stats.isFile() || stats.size > JSON_BYTES_MAX) return undefined
  return parse(await readFile(path, 'utf8'), { merge: true, logLevel: 'error' })
}
