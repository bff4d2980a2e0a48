// The decisions of Kafka's StandardAuthorizer.
import t from 'tap'
import { type Acl, Operation, ResourceType } from './acl.ts'
import { Authorizer } from './authorizer.ts'

const { read, write, describe, all } = Operation
const { topic, group } = ResourceType
const ann = { principal: 'User:ann', host: '10.0.0.1' }
const bob = { ...ann, principal: 'User:bob' }
const BASE = {
  resourceType: topic,
  resourceName: 'orders',
  patternType: 3,
  principal: 'User:ann',
  host: '*',
  operation: read,
  permissionType: 3,
}
const acl = (parts: Partial<Acl>): Acl => ({ id: JSON.stringify(parts), ...BASE, ...parts })

function authorizer(acls: readonly Partial<Acl>[], allowsWithoutAcl = false): Authorizer {
  const made = new Authorizer({ superUsers: 'User:root; User:CN=a,O=b', allowsWithoutAcl })
  for (const parts of acls) made.add(acl(parts))
  return made
}

t.test('an allowance covers its principal, resource and implied operations', async (t) => {
  const it = authorizer([{}])
  t.same(
    [read, describe, write].map((op) => it.allows(ann, op, topic, 'orders')),
    [true, true, false],
  )
  t.notOk(it.allows(bob, read, topic, 'orders'))
  t.notOk(it.allows(ann, read, group, 'orders'))
  t.notOk(it.allows(ann, read, topic, 'orders-2'))
})

t.test('a denial wins, implies nothing, and spares super users', async (t) => {
  const everyone = { principal: 'User:*' }
  const denial = { ...everyone, resourceName: 'ord', patternType: 4, permissionType: 2 }
  const it = authorizer([{ ...everyone, resourceName: '*', operation: all }, denial])
  t.same(
    [read, describe].map((op) => it.allows(bob, op, topic, 'orders')),
    [false, true],
  )
  t.ok(it.allows(bob, read, topic, 'or'))
  t.ok(it.allows({ ...ann, principal: 'User:CN=a,O=b' }, read, topic, 'orders'))
  it.remove(acl(denial))
  t.ok(it.allows(bob, read, topic, 'orders'))
})

t.test('a host matches in any spelling', async (t) => {
  const it = authorizer([{ host: '10.0.0.1' }, { host: '0:0:0:0:0:0:0:1' }])
  const from = (host: string) => it.allows({ ...ann, host }, read, topic, 'orders')
  t.same(['10.0.0.1', '::ffff:10.0.0.1', '::1', '10.0.0.2'].map(from), [true, true, true, false])
})

t.test('a resource is open without ACLs only while nobody has one for it', async (t) => {
  const it = authorizer([{}], true)
  t.same(
    ['orders', 'other'].map((name) => it.allows(bob, read, topic, name)),
    [false, true],
  )
})

t.test('any topic: an allowance counts unless a denial covers all of it', async (t) => {
  const prefix = { patternType: 4 }
  const any = (denial: Partial<Acl>) =>
    authorizer([prefix, { ...denial, permissionType: 2 }]).allowsAny(ann, read, topic)
  t.same([{}, { ...prefix, resourceName: 'ord' }, { resourceName: '*' }].map(any), [
    true,
    false,
    false,
  ])
})

t.test('rules in the earlier spelling of a subject keep their effect', async (t) => {
  for (const [now, earlier] of [
    ['CN=app,2.5.4.5=#13023432,STREET=Main,O=Shop', 'CN=app,serialNumber=42,street=Main,O=Shop'],
    ['cn=app,2.5.4.12=#0c03412c42', 'cn=app,title=a\\,b'],
    ['CN=a\\=b,OU=\\#c\\#d', 'CN=a=b,OU=\\#c#d'],
    ['STREET=a,1.2.840.113549.1.9.1=#160161', 'street=a,1.2.840.113549.1.9.1=#160161'],
  ] as const) {
    const client = { ...ann, principal: `User:${now}` }
    const principal = `User:${earlier}`
    t.ok(authorizer([{ principal }]).allows(client, read, topic, 'orders'), now)
    const denied = authorizer([{ principal: 'User:*' }, { principal, permissionType: 2 }])
    t.notOk(denied.allows(client, read, topic, 'orders'), now)
    t.ok(new Authorizer({ superUsers: principal, allowsWithoutAcl: false }).isSuperUser(client))
  }
})

t.test('the name from another mapping rule gives nothing, but its denials hold', async (t) => {
  const client = { ...bob, earlier: [{ principal: 'User:ann', grants: false }] }
  t.notOk(authorizer([{}]).allows(client, read, topic, 'orders'))
  const denied = authorizer([{ principal: 'User:*' }, { permissionType: 2 }])
  t.notOk(denied.allows(client, read, topic, 'orders'))
  t.notOk(denied.isSuperUser({ ...bob, earlier: [{ principal: 'User:root', grants: false }] }))
})

t.test("a denial is hidden if the principal's text does not lead to it", async (t) => {
  const denial = { permissionType: 2 }
  const client = { ...bob, earlier: [{ principal: 'User:ann', grants: false }] }
  const it = authorizer([{}, denial])
  t.ok(it.hasHiddenDenial(client))
  t.notOk(it.hasHiddenDenial({ ...client, principal: 'User:ann' }))
  t.notOk(it.hasHiddenDenial({ ...client, principal: 'User:\\00ann' }))
  it.remove(acl(denial))
  t.notOk(it.hasHiddenDenial(client))
})

t.test("a name that only resembles another user's does not get its rights", async (t) => {
  for (const [name, other] of [
    ['\\00admin', 'admin'],
    ['CN=\\00admin', 'CN=admin'],
    ['ops\\#1', 'ops#1'],
  ] as const) {
    const client = { ...ann, principal: `User:${name}` }
    const principal = `User:${other}`
    t.notOk(new Authorizer({ superUsers: principal, allowsWithoutAcl: false }).isSuperUser(client))
    t.notOk(authorizer([{ principal }]).allows(client, read, topic, 'orders'), name)
    const denied = authorizer([{ principal: 'User:*' }, { principal, permissionType: 2 }])
    t.notOk(denied.allows(client, read, topic, 'orders'), name)
  }
})

t.test('a host is a range of addresses only with the option', async (t) => {
  const verdicts = (hasHostRanges: boolean) => {
    const it = new Authorizer({ superUsers: '', allowsWithoutAcl: false, hasHostRanges })
    it.add(acl({ host: '10.0.0.0/8' }))
    it.add(acl({ host: '10.1.0.0/16', permissionType: 2 }))
    it.add(acl({ host: 'fd00::/8' }))
    const hosts = ['10.0.0.1', '::ffff:10.0.0.1', 'fd12::1', '10.1.0.1', '11.0.0.1']
    return hosts.map((host) => it.allows({ ...ann, host }, read, topic, 'orders'))
  }
  t.same(verdicts(true), [true, true, true, false, false])
  t.same(verdicts(false), [false, false, false, false, false])
})
