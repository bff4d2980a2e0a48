// Has a built checkout of a release leave runs with handlers, and then finish them for the expected results:
// `node test/src/releases/write-workflow-handlers-main.ts CHECKOUT FOLDER [OTHER]`.
// With OTHER, that checkout's workflows finish them, which shows whether a release can take runs back.
import { beginShops, finishShops, shopOf } from './workflow-handler-definitions.ts'
import { writeRuns } from './write-runs.ts'

await writeRuns('handlers', {
  async begin({ system, workflow }) {
    const shop = shopOf(workflow, { isUpgraded: false })
    await system.run(shop)
    await beginShops(system, shop)
  },
  async finish({ system, workflow }) {
    const shop = shopOf(workflow, { isUpgraded: false })
    await system.run(shop)
    return await finishShops(system, shop)
  },
})
