// A cluster of three brokers in a process of its own, told what to do by its parent.
import { serve } from '../driver/child.ts'
import { threadWorld } from './world.ts'

serve(async (options: Parameters<typeof threadWorld>) => {
  const world = await threadWorld(...options)
  return {
    address: () => world.bootstrapServers,
    statuses: () => world.statuses(),
    close: () => world.close(),
  }
})
