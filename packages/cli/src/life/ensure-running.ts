// `start --if-not-running`: afterwards the cluster runs, whichever state it was in.

import { askStatus } from '../control/control-client.ts'
import { withCutoff } from '../cutoff.ts'
import type { Globals } from '../globals.ts'
import type { Io } from '../io.ts'
import { withClient } from '../session.ts'
import { showReady } from '../start/attended.ts'
import type { StartOptions } from '../start/start-options.ts'
import { topicDifferences } from '../start/topic-differences.ts'
import { type Claim, OwnClaim } from './claim.ts'
import { claimName, nameTaken } from './claim-name.ts'
import { type FoundLife, stateText } from './find-life.ts'
import { answer } from './life-cycle.ts'

const LOOK_MS = 50

/** Waits until the name is ours, or its cluster runs. */
export function claimOrAwait(
  io: Io,
  globals: Globals,
  wanted: Pick<Claim, 'name' | 'command' | 'project' | 'config'>,
): Promise<OwnClaim | FoundLife> {
  return withCutoff(io, globals.timeoutMs, async (cutoff) => {
    for (;;) {
      const found = await claimName(io.env, wanted)
      if (found instanceof OwnClaim) return found
      // That cluster ends with its command, and has neither the ports nor the data that were asked for.
      if (found.claim?.command === 'exec') throw nameTaken(found)
      if (answer('start --if-not-running', found.state) === 'done' && found.run) return found
      await cutoff.pause(LOOK_MS)
      if (cutoff.isReached) throw cutoff.error(stateText(found))
    }
  })
}

/** Prints what a start prints, for a cluster that was running, once it has shown that it responds. */
export async function showRunning(
  io: Io,
  globals: Globals,
  life: FoundLife,
  { askedTopics }: StartOptions,
): Promise<void> {
  const { name, run, claim } = life
  if (run === undefined) throw nameTaken(life)
  await askStatus(run, globals.timeoutMs, io.interrupted)
  const topicWarnings = askedTopics?.length
    ? await withClient(io, { ...globals, name, brokers: undefined }, ({ admin }) =>
        topicDifferences(admin, askedTopics),
      )
    : []
  if (!globals.quiet && !globals.json) io.stderr.write(`${stateText(life)}, and is left as it is\n`)
  const { clusterId, brokers, bootstrapServers, folder, pid, control, schemaRegistry } = run
  const addresses = {
    url: `http://127.0.0.1:${control.port}`,
    schemaRegistryUrl: schemaRegistry?.url,
  }
  const current = { name, clusterId, brokers, bootstrapServers, folder, ms: 0, topicWarnings }
  showReady(
    io,
    globals,
    { ...addresses, ...claim?.ready, ...current, wasRunning: true },
    { keys: false, pid },
  )
}
