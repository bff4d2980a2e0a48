// Reaches the user's Docker engine, and has it build our image. Only `exec --docker` and `generate image` do so.

import { addAbortListener } from 'node:events'
import { stripVTControlCharacters } from 'node:util'
import { CommandError, exitCodes, warner } from '@actorlog/cli/command-parts'
import type { Io } from '@actorlog/cli/io'
import { printable } from '@actorlog/user-io/text'
import { buildImage, ClientConfig, EngineClient, findEngine, type ImageVariant } from '../index.ts'
import { packageFiles } from './own-package.ts'

const BASE_IMAGE = 'node:26-slim'
/** Where the engine's names differ from Node's. */
const PROCESSORS: Readonly<Record<string, string>> = { amd64: 'x64', ppc64le: 'ppc64' }

/** Resolves once the engine has answered. */
export async function reachEngine({ env }: Io): Promise<EngineClient> {
  let engine: EngineClient | undefined
  try {
    engine = new EngineClient(findEngine(env))
    if (!(await engine.read('GET', '/_ping'))) throw new Error('another server is there')
    return engine
  } catch (error) {
    engine?.[Symbol.dispose]()
    const what = `no Docker engine ${engine ? `answers at ${engine.address.text}` : 'was found'}`
    throw failure(
      what,
      error,
      'tests with only Kafka containers need none: use exec --testcontainers',
    )
  }
}

/** `generate image`. */
export async function generateImage(io: Io, tag: string): Promise<void> {
  using engine = await reachEngine(io)
  const say = (line: string): void => void io.stderr.write(`${line}\n`)
  const warn = warner(io, { json: false, quiet: false })
  await buildOwnImage(io, engine, { tag, variant: 'own' }, { say, warn })
}

export async function buildOwnImage(
  { program, interrupted, env }: Io,
  engine: EngineClient,
  image: { readonly tag: string; readonly variant: ImageVariant },
  { say, warn }: Record<'say' | 'warn', (text: string) => void>,
): Promise<void> {
  say(printable(`building the image ${image.tag}`))
  using _ = addAbortListener(interrupted, () => engine[Symbol.dispose]())
  const progress = (line: string): void => {
    const text = stripVTControlCharacters(line)
    if (text !== '') say(printable(text))
  }
  let needs = `the engine needs the image ${BASE_IMAGE}`
  try {
    const processor = await imageProcessor(engine)
    const { files, isWhole } = packageFiles(program, processor)
    if (!isWhole)
      needs += `, and must reach npm's registry, since this installation lacks packages for linux-${processor}`
    await buildImage(engine, { ...image, files }, new ClientConfig(env, warn), progress)
  } catch (error) {
    if (!interrupted.aborted) throw failure(`the image ${image.tag} was not built`, error, needs)
  }
}

/** The engine builds on the base image that it has, even if that is for another processor. */
async function imageProcessor(engine: EngineClient): Promise<string> {
  const name =
    (await engine.image(BASE_IMAGE))?.Architecture ??
    (await engine.json<{ Arch?: string }>('GET', '/version'))?.Arch ??
    'unknown'
  return PROCESSORS[name] ?? name
}

function failure(what: string, cause: unknown, advice: string): CommandError {
  const why = [cause instanceof Error ? cause.message : String(cause), advice]
  return new CommandError(what, { code: 'DOCKER_FAILED', exitCode: exitCodes.clusterError, why })
}
