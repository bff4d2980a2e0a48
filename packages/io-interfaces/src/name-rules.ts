// Which names a disk cannot keep apart, or cannot keep at all. That depends on the disk, not on the operating system:
// a container on Linux may be given a folder of macOS.
import { FileError, type Files } from './files.ts'

/** What a disk does to names. */
export interface NameRules {
  /** `orders` and `Orders` are the same file. */
  readonly ignoresCase: boolean
  /** Names like `nul.txt` and `com1` are refused, or taken for devices. */
  readonly reservesDevices: boolean
}

const DEVICE = /^(?:con|prn|aux|nul|com\d|lpt\d)(?:\.|$)/i

/** Whether Windows reserves this name of a file or folder for a device. */
export function isDeviceName(name: string): boolean {
  return DEVICE.test(name)
}

/** Finds the rules of an existing folder by creating a file in it for a moment. Throws FileError. */
export function probeNameRules(files: Files, folder: string): NameRules {
  const [device, plain] = ['nul.name-probe', 'name-probe']
  const reservesDevices = !creates(files, folder, device)
  const name = reservesDevices ? plain : device
  if (reservesDevices) files.open(`${folder}/${name}`, 'create').close()
  const ignoresCase = files.exists(`${folder}/${name.toUpperCase()}`)
  files.remove(`${folder}/${name}`)
  return { ignoresCase, reservesDevices }
}

function creates(files: Files, folder: string, name: string): boolean {
  try {
    files.open(`${folder}/${name}`, 'create').close()
  } catch (error) {
    if (error instanceof FileError) return false
    throw error
  }
  return files.list(folder).files.includes(name)
}
