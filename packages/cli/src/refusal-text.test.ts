// A journal holds the text of a refusal, and commands show it redacted.
import { Cluster } from '@actorlog/cluster-api'
import { RefusalError } from '@actorlog/runtime/actors'
import { StatefulSystem, workflow } from '@actorlog/stateful-system'
import t from 'tap'
import { runCommand } from './testing/command-in-process.ts'

t.test('no command shows the secret of a refusal', async (t) => {
  await using cluster = await Cluster.start({ brokers: 1, port: 'auto' })
  await using system = await StatefulSystem.start({ workers: 0, cluster })
  system.watch(() => {})
  const refuse = (): never => {
    throw Object.assign(new RefusalError('wrong password=hunter2'), { auth: 'hunter2' })
  }
  const login = workflow('login', {
    partitions: 1,
    async run() {
      await this.step('check', refuse)
    },
  })
  await system.run(login)
  const run = system.workflow(login, 'a')
  await run.start()
  await t.rejects(run.result(), { cause: { message: 'wrong password=hunter2', auth: 'hunter2' } })
  for (const command of [
    'workflow get login a',
    'workflow list login',
    'entity get workflow.login a',
  ])
    for (const format of [[], ['--json']]) {
      const words = [...command.split(' '), ...format, '-b', cluster.bootstrapServers]
      const { stdout, stderr } = await runCommand(...words)
      t.match(stdout, /password=\[redacted\]/, `${words.join(' ')} ${stderr}`)
      t.notMatch(stdout, /hunter2/)
    }
})
