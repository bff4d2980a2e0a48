// Finds seeds that failed before, from their repro files. Only the seed is used, as the scenario may have changed.
import { join } from 'node:path'
import { nodeFiles } from '@actorlog/io-node'
import { parseRepro } from '@actorlog/simulator/repro'
import { readTextFile } from '@actorlog/user-io/input'
import type { Subject } from './subject.ts'

/** The most repro files to read. */
const FILES_MAX = 50

/** Seeds that failed with this subject, from the files in `folder`. */
export function failedSeeds(folder: string, subject: Subject): readonly string[] {
  const isOurs = (name: string): boolean =>
    'swarm' in subject ? name.startsWith('seed ') : name === (subject.name ?? 'scenario')
  return namesIn(folder).flatMap((name) => {
    try {
      const { plan } = parseRepro(readTextFile(join(folder, name)))
      return isOurs(plan.name) ? [plan.seed] : []
    } catch {
      return [] // From another version, or not a repro file.
    }
  })
}

function namesIn(folder: string): readonly string[] {
  try {
    const names = nodeFiles.list(folder).files.filter((name) => name.endsWith('.json'))
    return names.sort().slice(0, FILES_MAX)
  } catch {
    return [] // Nothing has failed yet.
  }
}
