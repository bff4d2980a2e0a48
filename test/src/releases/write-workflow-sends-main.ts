// Has a built checkout of a release leave runs whose handlers send, and then finish them for the expected results:
// `node test/src/releases/write-workflow-sends-main.ts CHECKOUT FOLDER [OTHER]`.
// With OTHER, that checkout finishes them.
import { execFile } from 'node:child_process'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { beginClubs, clubOf, finishClubs } from './workflow-send-definitions.ts'
import { writeRuns } from './write-runs.ts'

await writeRuns('sends', {
  async begin({ system, workflow }) {
    const club = clubOf(workflow, {})
    await system.run(club)
    await beginClubs(system, club)
  },
  async finish({ system, workflow, checkout, bootstrap }) {
    const club = clubOf(workflow, { isMended: true })
    const cli = join(checkout, 'packages/actorlog/bin/actorlog.js')
    const retry = (id: string): Promise<unknown> =>
      promisify(execFile)(process.execPath, [cli, 'workflow', 'retry', 'club', id, '-b', bootstrap])
    await system.run(club)
    return await finishClubs(system, club, retry)
  },
})
