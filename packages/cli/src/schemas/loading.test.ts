// Without its option, neither the registry nor the code for schemas is loaded.
import { Session } from 'node:inspector'
import { Cluster } from '@actorlog/cluster-api'
import t from 'tap'
import { runCommand } from '../testing/command-in-process.ts'

function loaded(): string[] {
  const urls: string[] = []
  const session = new Session()
  session.connect()
  session.on('Debugger.scriptParsed', ({ params }) => urls.push(params.url))
  session.post('Debugger.enable')
  session.disconnect()
  return urls.filter((it) => /\/(record-schemas|schema-registry|@bufbuild|re2js)\//.test(it))
}

t.test('a cluster without a registry loads none of it', async (t) => {
  await (await Cluster.start({ brokers: 1 })).close()
  t.same(loaded(), [], 'from the library')
  t.match(await runCommand('exec', '--brokers', '1', '--', process.execPath, '-v'), { code: 0 })
  t.same(loaded(), [], 'from the command line')
  await (await Cluster.start({ brokers: 1, schemaRegistry: true })).close()
  t.match(loaded().join(), /thread-host/)
})
