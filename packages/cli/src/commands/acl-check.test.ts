// `acl check` against a running cluster, and the warnings of `acl create`.

import { Cluster } from '@actorlog/cluster-api'
import t from 'tap'
import { CommandHome } from '../testing/command-line.ts'
import { type AccessQuestion, answerText, checkAccess } from './acl-check.ts'
import { aclWarnings } from './acl-warnings.ts'

t.setTimeout(120_000)
const ASKED: AccessQuestion = {
  principal: 'User:ann',
  host: '127.0.0.1',
  operation: 'read',
  resourceType: 'topic',
  resourceName: 'orders',
}
const RULE = { ...ASKED, host: '*', pattern: 'literal', permission: 'allow' } as const

t.test('the answer names the rule that decides', async (t) => {
  await using cluster = await Cluster.start({
    acl: true,
    sasl: { username: 'root', password: 'a' },
  })
  await cluster.admin.createAcls([
    { ...RULE, resourceName: 'ord', pattern: 'prefixed' },
    { ...RULE, principal: 'User:*', host: '10.0.0.1', permission: 'deny' },
    { ...RULE, operation: 'create', resourceType: 'cluster', resourceName: 'kafka-cluster' },
  ])
  const changes: Partial<AccessQuestion>[] = [
    { operation: 'describe' },
    { host: '10.0.0.1' },
    { operation: 'write' },
    { resourceName: 'other' },
    { operation: 'create' },
    { principal: 'User:root' },
  ]
  const questions = changes.map((it) => ({ ...ASKED, ...it }))
  t.same((await checkAccess(cluster.admin, questions, { warn: t.fail })).map(answerText), [
    'allowed: User:ann, describe on topic orders: by the ACL allow User:ann read on prefixed topic ord',
    'denied: User:ann, read on topic orders: by the ACL deny User:* read on literal topic orders from 10.0.0.1',
    'denied: User:ann, write on topic orders: no ACL allows it',
    'denied: User:ann, read on topic other: no ACL is for this resource, and allow.everyone.if.no.acl.found is false',
    'allowed: User:ann, create on topic orders: by the ACL allow User:ann create on literal cluster kafka-cluster',
    'allowed: User:root, read on topic orders: it is in super.users',
  ])
  const home = new CommandHome()
  t.teardown(() => home.end())
  const acl = (words: string) =>
    home.run(
      'acl',
      ...words.split(' '),
      '-b',
      cluster.bootstrapServers,
      '--user',
      'root',
      '--password',
      'a',
    )
  const [checked, created] = await Promise.all([
    acl('check --principal ann --operation write --topic orders --json'),
    acl('create --deny-principal user:ann --operation read --topic a'),
  ])
  t.match([checked.code, JSON.parse(checked.stdout)], [4, { allowed: false, reason: 'no-match' }])
  t.match(created, { code: 2, stderr: /no ACL was created.*'user:ann' never matches/ })
  t.match(await acl('create --allow-principal user:ann --operation read --topic a'), {
    code: 0,
    stderr: /warning: 'user:ann' never matches/,
  })
  const denials: [string, number][] = [
    ['ann --operation read,write --topic a --group g', 0],
    ['ann --operation delete --cluster', 0],
    ['ann --operation read --group g*', 0],
    ['ann --operation write --group g', 2],
    ['ann --operation read --topic a --topic b*', 2],
  ]
  for (const [words, code] of denials)
    t.match(await acl(`create --deny-principal ${words}`), { code }, words)
})

t.test('without an authorizer everything is allowed', async (t) => {
  await using cluster = await Cluster.start()
  t.match(await checkAccess(cluster.admin, [ASKED], { warn: t.fail }), [
    { allowed: true, reason: 'no-authorizer' },
  ])
})

t.test('a rule that cannot match gets one warning, and others get none', async (t) => {
  type Change = Partial<Parameters<typeof aclWarnings>[0]>
  const idle: Change[] = [
    ...['Group:a', 'User: ann', 'User:app-*', 'User:CN=a, O=b'].map((principal) => ({ principal })),
    ...['orders-*', 'a,b'].map((resourceName) => ({ resourceName })),
    ...['localhost', '10.0.0.0/8', '0.0.0.0'].map((host) => ({ host })),
    { resourceName: '*', pattern: 'prefixed' },
    { resourceType: 'group', operation: 'write' },
  ]
  for (const it of idle) t.equal(aclWarnings({ ...RULE, ...it }).length, 1, JSON.stringify(it))
  const sound: Change[] = [
    ...['User:*', 'User:CN=*.shop.test,O=A\\, B=C'].map((principal) => ({ principal })),
    { resourceName: '*', host: '::1', operation: 'all' },
    { resourceType: 'group', resourceName: 'a b' },
  ]
  for (const it of sound) t.same(aclWarnings({ ...RULE, ...it }), [])
})
