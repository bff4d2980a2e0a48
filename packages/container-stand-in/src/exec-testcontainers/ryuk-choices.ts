// What the user has told the Testcontainers libraries about Ryuk, in variables or in ~/.testcontainers.properties.

import type { Io } from '@actorlog/cli/io'
import { findImage } from '../index.ts'

interface RyukChoices {
  /** The user's own images of Ryuk, as `--testcontainers-image` would declare them. */
  readonly declared: Readonly<Record<string, string>>
  /** Scripts read this field from the JSON of `--fixture`, so it is there even if it changes nothing. */
  readonly env: { readonly TESTCONTAINERS_RYUK_DISABLED: string }
}

/** `ownImages` are those of `--testcontainers-image`, and `projectImages` the names for Ryuk in the project's files. */
export function ryukChoices(
  env: Io['env'],
  properties: ReadonlyMap<string, string>,
  ownImages: RyukChoices['declared'],
  projectImages: readonly string[] = [],
): RyukChoices {
  const images = [
    env['RYUK_CONTAINER_IMAGE'],
    env['TESTCONTAINERS_RYUK_CONTAINER_IMAGE'],
    properties.get('ryuk.container.image'),
  ].flatMap(referenceOf)
  const disabled = env['TESTCONTAINERS_RYUK_DISABLED'] || properties.get('ryuk.disabled')
  // Code that gives Kafka's image a company's name, such as Java's ImageNameSubstitutor, may rename Ryuk's image too.
  // The engine would refuse that name and fail every test, so such a suite gets Ryuk only on request.
  const mayBeRenamed =
    images.length === 0 && Object.keys(ownImages).length > 0 && !declaresRyuk(ownImages)
  return {
    declared: Object.fromEntries(
      [...images, ...projectImages.flatMap(referenceOf)].map((it) => [it, 'testcontainers/ryuk']),
    ),
    env: { TESTCONTAINERS_RYUK_DISABLED: disabled?.trim() || String(mayBeRenamed) },
  }
}

export function declaresRyuk(ownImages: RyukChoices['declared']): boolean {
  return Object.values(ownImages).some((known) => findImage(known, {})?.service === 'ryuk')
}

/** Without a digest. An empty setting names no image. */
function referenceOf(setting: string | undefined): string | [] {
  return setting?.trim().replace(/@.*/, '') || []
}
