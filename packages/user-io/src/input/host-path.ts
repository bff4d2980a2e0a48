// Under `exec --testcontainers`, settings and flags name files of a container, which are elsewhere on this machine.
import { pathToFileURL } from 'node:url'

/** Returns where the file of this name is on this machine. */
export type HostPath = (path: string) => string

/** The settings of a broker or a client, with their stores and token files where this machine has them. */
export function withHostPaths(
  settings: Iterable<readonly [string, string]>,
  hostPath: HostPath,
): [string, string][] {
  return Array.from(settings, ([name, value]) => {
    if (name.endsWith('.location') && value.trim() !== '') return [name, hostPath(value.trim())]
    const written = value.trim()
    if (!name.endsWith('.endpoint.url') || /^(https?:|$)/i.test(written)) return [name, value]
    return [name, pathToFileURL(hostPath(written.replace(/^file:/i, ''))).href]
  })
}
