// The routes by which a library finds the engine and its images.
import { createHash } from 'node:crypto'
import { availableParallelism, totalmem } from 'node:os'
import { arch } from 'node:process'
import { imageOf } from '../decisions/images.ts'
import type { Exchange, Routes } from './exchange.ts'

export const API_VERSION = '1.44'
/** The release of Docker that has this version of the API. Libraries compare it with their minimum. */
const VERSION = '25.0.0'
const ARCH = arch === 'x64' ? 'amd64' : arch

export const SYSTEM_ROUTES: Routes = {
  'GET /_ping': ping,
  'HEAD /_ping': ping,
  'GET /version': () => [
    200,
    {
      Platform: { Name: 'actorlog' },
      Components: [],
      Version: VERSION,
      ApiVersion: API_VERSION,
      MinAPIVersion: '1.24',
      Os: 'linux',
      Arch: ARCH,
    },
  ],
  'GET /info': ({ engine }) => [
    200,
    {
      Name: 'actorlog',
      OperatingSystem: 'actorlog',
      ServerVersion: VERSION,
      OSType: 'linux',
      Architecture: ARCH,
      NCPU: availableParallelism(),
      MemTotal: totalmem(),
      Containers: engine.containers.size,
      IndexServerAddress: 'https://index.docker.io/v1/',
      Labels: [],
      Runtimes: {},
    },
  ],
  // No image is stored, but each known image is there under any tag when a library asks for it.
  'GET /images/json': () => [200, []],
  'GET /images/*/json'({ engine, key }) {
    // Java's library also asks for a container's image by its id.
    const used = [...engine.containers].map(({ spec }) => spec.image)
    const { command, ports, reference } =
      used.find((it) => imageId(it.reference) === key) ?? imageOf(key, engine.declared)
    const ExposedPorts = Object.fromEntries(ports.map((port) => [`${port}/tcp`, {}]))
    const Config = { Cmd: [command], Env: [], Labels: {}, ExposedPorts }
    return [
      200,
      {
        Id: imageId(reference),
        RepoTags: [reference],
        Created: new Date(),
        Os: 'linux',
        Architecture: ARCH,
        Size: 0,
        Config,
        ContainerConfig: Config,
      },
    ]
  },
  'POST /images/create'({ engine, query }) {
    const tag = query.get('tag')
    const suffix = tag ? `${tag.includes(':') ? '@' : ':'}${tag}` : ''
    const name = query.get('fromImage') ?? ''
    const { reference } = imageOf(name.endsWith(suffix) ? name : name + suffix, engine.declared)
    // Java's client takes a pull for failed unless its last status has one of Docker's wordings.
    return [200, { status: `Status: Image is up to date for ${reference}` }]
  },
  // Without Ryuk, Java's library cleans up with these at its exit.
  'POST /images/prune': () => [200, { ImagesDeleted: [], SpaceReclaimed: 0 }],
  'POST /volumes/prune': () => [200, { VolumesDeleted: [], SpaceReclaimed: 0 }],
}

export function imageId(reference: string): string {
  return `sha256:${createHash('sha256').update(reference).digest('hex')}`
}

function ping({ response }: Exchange): undefined {
  response.setHeader('Content-Type', 'text/plain').end('OK')
}
