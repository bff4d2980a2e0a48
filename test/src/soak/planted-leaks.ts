// Leaks that `--plant NAME` puts into the brokers' threads, to show that the soak finds them. No file changes.
import type { mutants } from '@actorlog/self-checks/mutants'

type Edits = (typeof mutants)[number]['edits']

/** How the soak tells its threads which one to plant. */
export const PLANT_VARIABLE = 'ACTORLOG_SOAK_PLANT'

/** Replacements in source files, by name. */
export const PLANTED_LEAKS: Readonly<Record<string, Edits>> = {
  /** A follower keeps each reply, which holds the one before it: about 400 bytes for each fetch with records. */
  'follower-positions': [
    {
      in: 'actors/peers/replica-fetcher',
      find: 'const position = positionOf(reply)',
      put: 'const position = reply;',
    },
  ],
  /** The files of one topic, of all that come and go, are never closed. */
  'deleted-files': [
    {
      in: 'io-node/files',
      find: "guard('close', this.path, () => fs.closeSync(descriptor))",
      put: "if (!this.path.includes('/passing-2-0/')) fs.closeSync(descriptor);",
    },
  ],
}
