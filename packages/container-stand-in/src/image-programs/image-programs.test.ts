// What the image's programs leave for `exec --docker`. test/compatibility/docker runs them in containers.
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { PassThrough } from 'node:stream'
import t from 'tap'
import { runAttended } from '../testing/commands.ts'

for (const [line, failure] of [
  ['kafka-topics --list --zookeeper zk:2181', /support --zookeeper/],
  ['__image cub kafka-ready -z zk:2181 1 5', /has only kafka-ready -b/],
] as const)
  t.test(`${line} is reported with --docker-keep`, async (t) => {
    const folder = t.testdir()
    const env = {
      ACTORLOG_IMAGE: '1',
      ACTORLOG_REPLACED_IMAGE: 'apache/kafka',
      ACTORLOG_REPORT_FOLDER: folder,
    }
    const by = { env, stdin: new PassThrough(), interrupted: new AbortController().signal }
    t.not((await runAttended(by, line.split(' '))).code, 0)
    const report = readFileSync(join(folder, 'failures.txt'), 'utf8')
    t.match(report, failure)
    t.match(report, /--docker-keep apache\/kafka\n$/)
  })
