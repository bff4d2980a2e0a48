// `.kafka_cleanshutdown`: its existence says that every log of the data directory was flushed and closed. It is removed
// before the first log is opened, so that a crash during the open counts as an unclean shutdown.

import type { Files } from '@actorlog/io-interfaces'
import { readText, replaceText } from './text-file.ts'

/** Its name, in the data directory. */
export const CLEAN_SHUTDOWN_FILE = '.kafka_cleanshutdown'
const BROKER_EPOCH = /"brokerEpoch"\s*:\s*(-?\d+)/

/** Removes the marker and returns its content, or undefined after an unclean shutdown. Broker epoch -1: unknown. */
export function takeCleanShutdown(
  files: Files,
  dataFolder: string,
): { readonly brokerEpoch: number } | undefined {
  const path = `${dataFolder}/${CLEAN_SHUTDOWN_FILE}`
  const text = readText(files, path)
  if (text === undefined) return undefined
  files.remove(path)
  files.syncFolder(dataFolder)
  const epoch = Number(BROKER_EPOCH.exec(text)?.[1] ?? -1)
  return { brokerEpoch: Number.isSafeInteger(epoch) ? epoch : -1 }
}

/** Writes the marker: the last step of a shutdown, after all logs are closed and all checkpoints written. */
export function leaveCleanShutdown(
  files: Files,
  dataFolder: string,
  { brokerEpoch }: { readonly brokerEpoch: number },
): void {
  replaceText(
    files,
    `${dataFolder}/${CLEAN_SHUTDOWN_FILE}`,
    JSON.stringify({ version: 0, brokerEpoch }),
  )
}
