// The ACLs that a release has stored for certificates deny the same clients, however that release spelled their names.
import { execFileSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { Cluster } from 'actorlog'
import t from 'tap'
import { temporaryFolder } from '../scenarios/temporary-folder.ts'
import {
  CERTIFICATES,
  connectAs,
  MAPPING_RULES,
  startWithCertificates,
} from './certificate-clients.ts'
import { releaseFile, releasesWith } from './release-files.ts'

t.setTimeout(180_000)

/** Today's principal for a common name, under each value of the rules. */
const PRINCIPALS: Record<(typeof MAPPING_RULES)[number], (name: string) => string> = {
  DEFAULT: (name) => `User:CN=${name},O=Shop`,
  'RULE:^CN=(.*),O=.*$/$1/U': (name) => `User:${name.toUpperCase()}`,
}

for (const version of releasesWith('certificates.tar.gz')) {
  const expected = readFileSync(releaseFile(version, 'certificates.expected.json'), 'utf8')
  for (const rules of MAPPING_RULES) {
    t.test(`the ACLs of ${version}, with the mapping ${rules}`, async (t) => {
      const stored: Record<string, string> = JSON.parse(expected)[rules]
      const clients = Object.entries(CERTIFICATES).map(([file, { name }]) => ({
        file,
        isGarbled: stored[file] !== PRINCIPALS[rules](name),
      }))
      const parent = temporaryFolder(t)
      execFileSync('tar', ['-xzf', releaseFile(version, 'certificates.tar.gz'), '-C', parent])
      await using cluster = await startWithCertificates(Cluster, parent, {
        'ssl.principal.mapping.rules': rules,
        'super.users': clients.flatMap((it) => (it.isGarbled ? stored[it.file] : [])).join(';'),
      })
      await cluster.admin.createTopics(['denied', 'allowed'].map((name) => ({ name })))

      const rightsOf = async (file: string) => {
        await using client = await connectAs(Cluster, cluster, parent, file)
        const topics = await client.admin.describeTopicAccess(['denied', 'allowed'])
        const writes = topics.filter((it) => it.operations.includes('write')).map((it) => it.name)
        const token = await client.admin.createDelegationToken().then(
          () => 'created',
          (error) => error.code,
        )
        return { writes, token }
      }
      for (const { file, isGarbled } of clients) {
        // A token has only today's spelling of its owner, so it would escape the denial.
        const rights = isGarbled
          ? { writes: [], token: 'DELEGATION_TOKEN_AUTHORIZATION_FAILED' }
          : { writes: ['allowed'], token: 'created' }
        t.same(await rightsOf(file), rights, file)
      }
      const isShared = clients.some(({ file, isGarbled }) => file === 't61' && isGarbled)
      const { writes } = await rightsOf('lookalike')
      t.same(writes, isShared ? [] : ['denied'], 'a name with the same garbled spelling')
      t.same(await rightsOf('broker'), { writes: ['denied'], token: 'created' }, 'any other name')
    })
  }
}
