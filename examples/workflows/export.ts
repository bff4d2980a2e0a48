import { workflow } from 'actorlog/actors'
import { services } from './services.ts'

/** One long step, which goes on after its last finished page. */
export const exportPages = workflow('export', {
  module: import.meta.url,
  stepTimeout: '6h',
  async run(pages: number) {
    await this.step('copy', async ({ key, checkpoint = 0, saveCheckpoint }) => {
      for (let page = checkpoint + 1; page <= pages; page++) {
        await services.call(`copy page ${page}`, `${key}/${page}`)
        await saveCheckpoint(page)
        this.setProgress({ page, pages })
      }
    })
  },
})
