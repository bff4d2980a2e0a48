// Compose hands a container's anonymous volumes on to its next one. Our broker cannot read Kafka's data in them.
import * as v from 'valibot'
import { findReplaceableImage } from '../decisions/images.ts'
import type { CreateRequest } from '../decisions/replacement.ts'
import type { ImageOptions } from './kafka-images.ts'

/** The engine's name for an anonymous volume. Several services may share a named one, as for certificates. */
const ANONYMOUS = /^[0-9a-f]{64}(?=:|$)/
const FIELDS = v.object({
  HostConfig: v.object({
    Binds: v.nullish(v.array(v.string()), []),
    Mounts: v.nullish(v.array(v.object({ Source: v.nullish(v.string(), '') })), []),
  }),
})

/** The name of the container with Kafka's image whose anonymous volume the request mounts. */
export async function volumeOwner(
  request: CreateRequest,
  { engine, declared }: ImageOptions,
): Promise<string | undefined> {
  const parsed = v.safeParse(FIELDS, request)
  if (!parsed.success) return undefined
  const { Binds, Mounts } = parsed.output.HostConfig
  const sources = [...Binds, ...Mounts.map((it) => it.Source)]
  const volume = sources.flatMap((it) => ANONYMOUS.exec(it)?.[0] ?? [])
  if (volume.length === 0) return undefined
  for (const { Id } of await engine.containers({ volume })) {
    const path = `/containers/${Id}/json`
    const found = await engine.json<{ Name: string; Config: CreateRequest }>('GET', path)
    if (found && findReplaceableImage(found.Config.Image, declared)) return found.Name.slice(1)
  }
  return undefined
}
