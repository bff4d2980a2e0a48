import { type WorkflowDefinition, workflow } from 'actorlog/actors'
import { services } from './services.ts'

/** One run for each resource. The stored signals are its queue. */
export const mutex: WorkflowDefinition<void> = workflow('mutex', {
  module: import.meta.url,
  async run() {
    for (let turn = 0; turn < 500; turn++) {
      const holder = await this.receive<string>('lock')
      await this.workflow(migration, holder).signal('locked')
      await this.receive(`unlock ${holder}`, { timeout: '1h' })
    }
    return this.continueAsNew()
  },
})

export const migration = workflow('migration', {
  module: import.meta.url,
  async run(database: string) {
    const lock = this.workflow(mutex, database)
    await lock.start()
    await lock.signal('lock', this.id)
    try {
      await this.receive('locked')
      await this.step('begin', ({ key }) => services.call(`begin ${this.id}`, key))
      await this.sleep('settle', '1m')
      await this.step('end', ({ key }) => services.call(`end ${this.id}`, key))
    } finally {
      await lock.signal(`unlock ${this.id}`, true)
    }
  },
})
