// Writes and opens an archive that has the data directory of one broker.
import { execFileSync } from 'node:child_process'
import { mkdtempDisposableSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { Cluster } from 'actorlog'
import { writeArchive } from './archive.ts'
import { releaseFile } from './release-files.ts'

const OPTIONS = { brokers: 1, storage: 'durable', port: 'auto' } as const

/** Has `write` fill a cluster of this checkout, and packs its data into the folder that the program was given. */
export async function writeCluster(
  archive: string,
  write: (cluster: Cluster, folder: string) => Promise<void>,
): Promise<void> {
  // A stored error would hold the paths of the checkout.
  Error.stackTraceLimit = 0
  const [folder, ...others] = process.argv.slice(2)
  if (folder === undefined || others.length > 0) throw new Error('usage: FOLDER')
  using parent = mkdtempDisposableSync(join(tmpdir(), 'actorlog-release-'))
  {
    await using cluster = await Cluster.start({ ...OPTIONS, dir: join(parent.path, 'data') })
    await write(cluster, folder)
  }
  writeArchive(resolve(folder, archive), parent.path, 'data')
}

/** Unpacks a release's archive into `parent`, and starts a cluster on its data. */
export function openCluster(release: string, archive: string, parent: string): Promise<Cluster> {
  execFileSync('tar', ['-xzf', releaseFile(release, archive), '-C', parent])
  // The data is as old as its release: nothing of it may expire.
  const config = { 'offsets.retention.minutes': 50_000_000 }
  return Cluster.start({ ...OPTIONS, dir: join(parent, 'data'), config })
}
