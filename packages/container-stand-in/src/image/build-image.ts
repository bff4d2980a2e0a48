// Has an engine build actorlog's image.
import { gzipSync } from 'node:zlib'
import { packTar } from 'modern-tar'
import type { ClientConfig } from '../proxy/client-config.ts'
import type { EngineClient } from '../proxy/engine-client.ts'
import { dockerfileOf, type ImageVariant } from './dockerfile.ts'

/** The contents of files, by their paths. */
export type FileContents = ReadonlyMap<string, Uint8Array>

/** `files` are those of the npm package. Throws the engine's error if a step fails. */
export async function buildImage(
  engine: EngineClient,
  { tag, variant, files }: { tag: string; variant: ImageVariant; files: FileContents },
  config: ClientConfig,
  progress: (line: string) => void,
): Promise<void> {
  const context = new Map([
    ['Dockerfile', Buffer.from(dockerfileOf(variant))],
    ['actorlog-package.tgz', gzipSync(await archiveOf(files, 'package/'), { level: 1 })],
  ])
  const buildargs = JSON.stringify(config.proxyVariables(engine.address))
  const query = new URLSearchParams({ t: tag, forcerm: '1', buildargs })
  const headers = {
    'Content-Type': 'application/x-tar',
    'X-Registry-Config': await config.buildCredentials(),
  }
  await engine.follow(`/build?${query}`, { headers, body: await archiveOf(context, '') }, progress)
}

/** With a fixed time, the same files give the same bytes, and the engine can use its cached layers. */
function archiveOf(files: FileContents, prefix: string): Promise<Uint8Array> {
  const mtime = new Date('2000-01-01T00:00:00Z')
  return packTar(
    [...files].map(([path, body]) => ({
      header: { name: prefix + path, size: body.length, mtime },
      body,
    })),
  )
}
