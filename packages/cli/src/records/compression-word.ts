// Parses the compression option, as in `-z gzip`.

import type { Compression } from '@actorlog/client'
import { CommandError } from '../command-error.ts'
import { exitCodes } from '../exit-codes.ts'

const codecs: readonly string[] = ['none', 'gzip', 'snappy', 'lz4', 'zstd']

/** The codec, or an error that lists all of them. */
export function compressionOf(word: string): Compression {
  if (codecs.includes(word)) return word as Compression
  throw new CommandError(`unknown compression '${word}'`, {
    code: 'USAGE',
    exitCode: exitCodes.usage,
    why: [`choose one of ${codecs.join(', ')}`],
  })
}
