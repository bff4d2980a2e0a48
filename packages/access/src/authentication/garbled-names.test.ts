// Which stored principals are garbled spellings of a token's owner.
import t from 'tap'
import { isGarbled, ownerSpellingsOf } from './garbled-names.ts'

const spellingsAmong = (owner: string, stored: string) =>
  ownerSpellingsOf(`User:${owner}`, [`User:${stored}`]).filter(
    ({ principal }) => principal === `User:${stored}`,
  )

t.test('each garbling of each attribute denies', async (t) => {
  for (const [owner, stored] of [
    ['CN=Müller,O=Shop', 'CN=M\ufffdller,O=Shop'],
    ['CN=Zoë,O=Shop', 'CN=\\00Z\\00o\\00\ufffd,O=\\00S\\00h\\00o\\00p'],
    ['CN=a\\,b', 'CN=\\00a\\00\\,\\00b'],
    ['CN=田中', 'CN=u0N-'],
    ['CN=김철수', 'CN=\ufffd@\u0320\ufffd\x18'],
    ['田中', 'U0N-'],
    // A mapping rule has added text.
    ['田中@corp', 'u0N-@corp'],
    ['svc-김철수', 'svc-\ufffd@\u0320\ufffd\x18'],
    ['app@Shop', '\\00a\\00p\\00p@Shop'],
    ['svc-app', 'svc-\\00a\\00p\\00p'],
    ['zoë@corp', '\\00z\\00o\\00\ufffd@corp'],
  ] as const)
    t.same(spellingsAmong(owner, stored), [{ principal: `User:${stored}`, grants: false }], owner)
})

t.test('no other name is taken for the owner', async (t) => {
  for (const [owner, stored] of [
    ['CN=Müller', 'CN=Müller'],
    ['CN=Miller', 'CN=M\ufffdller'],
    ['alice', 'ALICE'],
    ['CN=Müller,O=Shop', 'CN=M\ufffdller,O=Bank'],
    ['CN=Müller,O=Shop', 'CN=M\ufffdller'],
    ['CN=Müller', 'OU=M\ufffdller'],
  ] as const)
    t.same(spellingsAmong(owner, stored), [], `${owner} and ${stored}`)
})

t.test('a backslash in a user name is no garbling', async (t) => {
  const names = ['CORP\\00123', 'CN=Müller', '\\00a\\00b', 'CN=\\00a', 'M\ufffdller']
  t.same(
    names.map((name) => isGarbled(`User:${name}`)),
    [false, false, true, true, true],
  )
})

t.test('a zero byte within a value is a garbling', async (t) => {
  for (const name of ['svc-\\00a\\00p\\00p', 'CN=u0\\00a,O=Shop', 'svc-\\001\\002'])
    t.ok(isGarbled(`User:${name}`), name)
})
