// Checks whether this machine can run a cluster: Node, limits, codecs, the disk, the ports.

import { existsSync, mkdtempSync, rmSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { descriptorLimit, nodeFiles, sendPathOf } from '@actorlog/io-node'
import { codecNamed } from '@actorlog/records'
import { shortPath } from '@actorlog/user-io/state-folder'
import { count } from '@actorlog/user-io/text'
import { ownerHint } from '../start/failure.ts'
import { portOwner } from '../start/port-owner.ts'
import { isFree } from '../start/ports.ts'
import { type Finding, failed, ok, warning } from './finding.ts'

const DESCRIPTORS_AMPLE = 4096
const FREE_BYTES_AMPLE = 2 ** 30
const SYNC_MS_SLOW = 50
const SYNCS = 5

/** The bin has already refused a Node that is too old. */
export function checkNode(): Finding {
  return ok('node', process.versions.node)
}

export function checkDescriptors(): Finding {
  const limit = descriptorLimit()
  const detail = Number.isFinite(limit) ? `at most ${count(limit)}` : 'no limit'
  if (limit >= DESCRIPTORS_AMPLE) return ok('open files', detail)
  return warning(
    'open files',
    `${detail}, which limits connections`,
    `ulimit -n ${DESCRIPTORS_AMPLE}`,
  )
}

export function checkCodecs(): Finding {
  const names = ['gzip', 'snappy', 'lz4', 'zstd'] as const
  const sample = Buffer.from('actorlog '.repeat(20))
  const broken = names.filter((name) => {
    try {
      const restored = codecNamed(name).decompress(codecNamed(name).compress(sample), sample.length)
      return !(restored instanceof Uint8Array && sample.equals(restored))
    } catch {
      return true
    }
  })
  if (broken.length === 0) return ok('compression', names.join(', '))
  const fix = 'install actorlog again on this machine, with its optional dependencies'
  return failed('compression', `${broken.join(', ')} cannot be loaded`, fix)
}

/** Copying is slower, but no fault. */
export function checkSendfile(folder: string): Finding {
  const { path, reason } = sendPathOf(nearestExisting(folder))
  if (path === 'sendfile') return ok('fetches', `sendfile through ${reason}; TLS and --memory copy`)
  return ok('fetches', `copied: ${reason}`)
}

function nearestExisting(folder: string): string {
  let existing = folder
  while (!existsSync(existing) && dirname(existing) !== existing) existing = dirname(existing)
  return existing
}

/** Tries what a broker does, in a temporary folder on the disk that `folder` is or will be on. */
export function checkDisk(folder: string): Finding[] {
  let probe: string | undefined
  try {
    probe = mkdtempSync(join(nearestExisting(folder), '.actorlog-doctor-'))
    nodeFiles.lock(probe).release()
    const syncMs = medianSyncMs(join(probe, 'probe'))
    const freeBytes = nodeFiles.space(probe)?.freeBytes ?? Number.POSITIVE_INFINITY
    const free = `${(freeBytes / 2 ** 30).toFixed(1)} GiB free`
    const sync = `${syncMs.toFixed(1)} ms`
    return [
      ok('data folder', `${shortPath(folder)} can be written and locked`),
      freeBytes < FREE_BYTES_AMPLE
        ? warning('disk space', free, 'free some, or start with --memory')
        : ok('disk space', free),
      syncMs > SYNC_MS_SLOW
        ? warning(
            'fsync',
            `${sync}, which slows elections and new topics`,
            'start with --memory, or with --dir on a faster disk',
          )
        : ok('fsync', sync),
      existsSync(join(probe, 'PROBE'))
        ? warning('file names', 'case is ignored', 'use no topic names that differ only in case')
        : ok('file names', 'case matters'),
    ]
  } catch (error) {
    return [failed('data folder', error, 'start with --dir on a local disk, or with --memory')]
  } finally {
    if (probe !== undefined) rmSync(probe, { recursive: true, force: true })
  }
}

function medianSyncMs(path: string): number {
  const file = nodeFiles.open(path, 'create')
  try {
    const times = Array.from({ length: SYNCS }, (_, at) => {
      file.write(new Uint8Array(4096), at * 4096)
      const begun = performance.now()
      file.sync()
      return performance.now() - begun
    })
    return times.sort((a, b) => a - b)[SYNCS >> 1] ?? 0
  } finally {
    file.close()
  }
}

export async function checkPorts(ports: readonly number[]): Promise<Finding> {
  for (const port of ports) {
    if (await isFree('localhost', port)) continue
    const owner = portOwner(port) ?? ['another program', ...ownerHint(port)].join('; ')
    const detail = `${port} is taken by ${owner}`
    return failed('ports', detail, 'stop that program, or start with --port auto')
  }
  return ok('ports', `${ports.join(', ')} ${ports.length === 1 ? 'is' : 'are'} free`)
}
