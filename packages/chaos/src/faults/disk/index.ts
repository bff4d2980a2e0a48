// D: faults of files and disks.
import type { AnyFaultKind } from '../fault.ts'
import { slowDisk } from './d01-slow-disk.ts'
import { syncStall } from './d02-sync-stall.ts'
import { ioError } from './d03-io-error.ts'
import { diskFull } from './d04-disk-full.ts'
import { shortWrite } from './d05-short-write.ts'
import { tornWrite } from './d06-torn-write.ts'
import { lostName } from './d07-lost-name.ts'
import { outOfOrder } from './d08-out-of-order.ts'
import { bitRot } from './d09-bit-rot.ts'
import { strayWrite } from './d10-stray-write.ts'
import { strayRead } from './d11-stray-read.ts'
import { lostWrite } from './d12-lost-write.ts'
import { staleRead } from './d13-stale-read.ts'
import { shortFile } from './d14-short-file.ts'
import { missingFile } from './d15-missing-file.ts'
import { folderOffline } from './d16-folder-offline.ts'
import { damagedIndex } from './d17-damaged-index.ts'
import { readOnly } from './d18-read-only.ts'
import { copiedChunk } from './d19-copied-chunk.ts'
import { bandwidth } from './d20-bandwidth.ts'
import { forgetfulSync } from './d21-forgetful-sync.ts'
import { lyingSync } from './d22-lying-sync.ts'
import { openError } from './d23-open-error.ts'
import { folderError } from './d24-folder-error.ts'
import { failedSync } from './d25-failed-sync.ts'

export const diskFaults: readonly AnyFaultKind[] = [
  slowDisk,
  syncStall,
  ioError,
  diskFull,
  shortWrite,
  tornWrite,
  lostName,
  outOfOrder,
  bitRot,
  strayWrite,
  strayRead,
  lostWrite,
  staleRead,
  shortFile,
  missingFile,
  folderOffline,
  damagedIndex,
  readOnly,
  copiedChunk,
  bandwidth,
  forgetfulSync,
  lyingSync,
  openError,
  folderError,
  failedSync,
]
