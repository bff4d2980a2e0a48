// What the disks of a cluster do to names. Any replica may be placed on any of them, so the controller refuses the
// topics that one of them could not keep.
import {
  FileError,
  type Files,
  makeDurableFolder,
  type NameRules,
  probeNameRules,
} from '@actorlog/io-interfaces'
import type { Home } from './homes.ts'

/** Creates the brokers' directories and probes each. One that fails is left to its broker, which reports it. */
export function diskNamesOf(homes: readonly Home[], diskOf: (id: number) => Files): NameRules {
  const found: NameRules[] = []
  for (const { id, folder, moreFolders, isController } of homes) {
    for (const path of isController === true ? [] : [folder, ...moreFolders]) {
      try {
        makeDurableFolder(diskOf(id), path)
        found.push(probeNameRules(diskOf(id), path))
      } catch (error) {
        if (!(error instanceof FileError)) throw error
      }
    }
  }
  return {
    ignoresCase: found.some(({ ignoresCase }) => ignoresCase),
    reservesDevices: found.some(({ reservesDevices }) => reservesDevices),
  }
}
