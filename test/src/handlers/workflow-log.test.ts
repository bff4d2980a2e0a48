// `this.log` of a workflow writes each line once, however often the function is replayed.
import { workflow } from 'actorlog/actors'
import { withSystem } from 'actorlog/test'
import t from 'tap'

t.setTimeout(300_000)

for (const crashBetweenSteps of [false, true])
  t.test(`each line comes once, with crashBetweenSteps: ${crashBetweenSteps}`, async (t) => {
    const lines: string[] = []
    let calls = 0
    const flow = workflow('flow', {
      partitions: 1,
      async run(round: number): Promise<void> {
        const log = (line: string) => this.log(() => lines.push(`${round} ${line}`))
        calls++
        this.on('note', (text) => log(text))
        log('begins')
        await this.step('pay', () => log('pays'))
        log('paid')
        await Promise.race([this.receive('go'), this.sleep('wait', '1h')])
        log('waited')
        if (round === 1) await this.continueAsNew(2)
      },
    })
    await withSystem({ run: [flow], crashBetweenSteps }, async ({ system, advance, restart }) => {
      const run = system.workflow(flow, 'a')
      await run.start(1)
      await advance('1m')
      await run.signal('note', 'noted')
      await advance('1m')
      await restart()
      await advance('3h')
      await run.result()
    })()
    t.ok(calls > 2, 'the function was replayed')
    t.strictSame(lines, [
      ...['1 begins', '1 pays', '1 paid', '1 noted', '1 waited'],
      ...['2 begins', '2 pays', '2 paid', '2 waited'],
    ])
  })

t.test(
  'values are printed, and a logger can neither fail the run nor move its chance',
  async (t) => {
    const printed = t.capture(console, 'log')
    const flow = workflow('flow', {
      partitions: 1,
      async run() {
        this.log('order', { total: 5 })
        this.log(() => {
          throw new Error(`logger ${crypto.randomUUID()}`)
        })
        const drawn = crypto.randomUUID()
        return drawn === (await this.step('keep', () => drawn))
      },
    })
    await withSystem({ run: [flow], crashBetweenSteps: true }, async ({ system, events }) => {
      await system.workflow(flow, 'a').start()
      t.equal(await system.workflow(flow, 'a').result(), true)
      t.match(events.slice(0, 1), [{ type: 'actorFailed', error: { message: /^logger/ } }])
    })()
    t.strictSame(printed.args(), [['order', { total: 5 }]])
  },
)
