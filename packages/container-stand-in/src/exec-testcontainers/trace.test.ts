// The trace of `exec --testcontainers`.

import { traceIn } from '@actorlog/cli/testing'
import t from 'tap'
import { CommandHome } from '../testing/commands.ts'
import { Docker } from './fixtures/docker.ts'

const FAILS_AT_END =
  'console.log(JSON.stringify(process.env)); process.exitCode = 1; process.stdin.resume()'

t.test('it has the events and records of removed and of running containers', async (t) => {
  const home = new CommandHome()
  const words = ['--no-cluster', '--trace-records', '--', process.execPath, '-e', FAILS_AT_END]
  const docker = await Docker.start(home.folder, ...words)
  t.teardown(async () => {
    await docker.end()
    home.end()
  })
  for (const value of ['removed', 'running']) {
    const container = await docker.run()
    await docker.sh(
      container,
      `echo ${value} | kafka-console-producer --bootstrap-server :9092 --topic orders`,
    )
    if (value === 'removed') await docker.call(`DELETE ${container}?force=1`)
  }
  const {
    events,
    records = [],
    notes,
  } = traceIn(/trace at (.*)/.exec(await docker.end())?.[1] ?? '')
  const written = events.filter(({ kind }) => kind === 'written')
  const valuesOf = (topicId?: string) =>
    records.filter((it) => it.topicId === topicId).map((it) => it.value)
  t.same(
    written.map((it) => valuesOf(it.records?.topicId)),
    [['removed'], ['running']],
  )
  t.match(written[0]?.message, /^wrote orders-0 offset 0 \(container /)
  t.same(notes, [])
})
