// Has a built checkout of a release leave runs after an accepted removal of a `start`, and then finish them for the
// keys that their steps would have had: `node test/src/releases/write-workflow-keys-main.ts CHECKOUT FOLDER`.
import { Billing } from './workflow-key-definitions.ts'
import { writeRuns } from './write-runs.ts'

await writeRuns('keys', {
  begin: ({ system, workflow }) => new Billing(system, workflow).begin(),
  finish: ({ system, workflow }) => new Billing(system, workflow).finish(),
})
