// After a restart, only a key that was registered with the token gets the new token, and only at the same port.
import { generateKeyPairSync, sign } from 'node:crypto'
import t from 'tap'
import { CommandHome } from './testing/command-line.ts'

t.setTimeout(300_000)

function newBrowser() {
  const pair = generateKeyPairSync('ec', { namedCurve: 'P-256' })
  const publicKey = pair.publicKey.export({ type: 'spki', format: 'der' }).toString('base64')
  const key = { key: pair.privateKey, dsaEncoding: 'ieee-p1363' } as const
  const proofOf = (challenge: string) => ({
    publicKey,
    signature: sign('sha256', Buffer.from(challenge), key).toString('base64'),
  })
  return { publicKey, proofOf }
}

t.test('the console of exec has the name of its cluster', async (t) => {
  const home = new CommandHome()
  t.teardown(() => home.end())
  const script = `fetch(process.env.ACTORLOG_URL + '/v1/console/overview', {
    headers: { authorization: 'Bearer ' + process.env.ACTORLOG_TOKEN },
  }).then((it) => it.json()).then((it) => console.log(it.name))`
  const flags = ['-n', '1', '--name', 'tests', '--console-port', 'auto']
  t.has(await home.run('exec', ...flags, '--', process.execPath, '-e', script), {
    stdout: 'tests\n',
  })
})

t.test('a registered browser signs in after a restart, and nobody else does', async (t) => {
  const home = new CommandHome()
  t.teardown(() => home.run('stop', '--if-running').then(() => home.end()))
  const ready = async (...words: string[]) => {
    const { stdout } = await home.run(...words, '--json')
    const [url, token] = JSON.parse(stdout).consoleUrl.split('/#token=')
    return { url, token }
  }
  const start = (...more: string[]) =>
    ready('start', '-d', '--memory', '-n', '1', '--port', 'auto', ...more)
  let { url, token } = await start()
  const call = async (path: string, body?: object, headers = {}) => {
    const sent = body && { method: 'POST', body: JSON.stringify(body) }
    const response = await fetch(`${url}/v1/console/${path}`, {
      ...sent,
      headers: { connection: 'close', ...headers },
    })
    return { status: response.status, ...((await response.json()) as { challenge: string }) }
  }
  const signIn = async (who: ReturnType<typeof newBrowser>, headers = {}) =>
    call('sign-in', { proofs: [who.proofOf((await call('sign-in')).challenge)] }, headers)
  const [ours, stranger] = [newBrowser(), newBrowser()]
  const bearer = { authorization: `Bearer ${token}` }
  const register = (publicKey: string, origin: string, headers: object) =>
    call('browsers', { publicKey, origin }, headers)
  t.has(await register(stranger.publicKey, url, {}), { status: 401 })
  const byName = url.replace('127.0.0.1', 'localhost')
  t.has(await register(stranger.publicKey, byName, bearer), { status: 400 })
  t.has(await register(ours.publicKey, url, bearer), { status: 200 })
  const earlier = ours.proofOf((await call('sign-in')).challenge)

  ;({ token } = await ready('restart', '--yes'))
  t.has(await call('overview', undefined, bearer), { status: 401 }, 'the old token')
  t.same(await signIn(ours), { status: 200, token })
  t.has(await call('sign-in', { proofs: [earlier] }), { status: 401 }, 'an old signature')
  t.has(await signIn(stranger), { status: 401 }, 'another key')
  const forged = {
    ...stranger.proofOf((await call('sign-in')).challenge),
    publicKey: ours.publicKey,
  }
  t.has(await call('sign-in', { proofs: [forged] }), { status: 401 }, 'only the public key')
  t.has(await signIn(ours, { origin: 'http://127.0.0.1:1' }), { status: 401 }, 'another page')

  const port = new URL(url).port
  const again = async (...more: string[]) => {
    await home.run('stop', '--if-running')
    ;({ url, token } = await start(...more))
  }
  await again()
  if (new URL(url).port !== port) t.has(await signIn(ours), { status: 401 }, 'another port')
  await again('--console-port', port)
  t.has(await signIn(ours), { status: 200 }, 'after stop and start')
  const admit = () => register(ours.publicKey, url, { authorization: `Bearer ${token}` })
  for (const users of [['--sasl', 'admin:first'], ['--sasl', 'admin:second'], ['--acl']]) {
    await again('--console-port', port, ...users)
    t.has(await signIn(ours), { status: 401 }, `${users}`)
    await admit()
    await home.run('restart', '--yes')
    t.has(await signIn(ours), { status: 200 }, `${users} again`)
  }
  await again('--console-port', port)
  await admit()
  await home.run('stop')
  const project = t.testdir({ 'package.json': '{}' })
  await home.startIn(
    project,
    'start',
    '-d',
    '--memory',
    '-n',
    '1',
    '-p',
    'auto',
    '--console-port',
    port,
  ).finished
  t.has(await signIn(ours), { status: 401 }, 'another project')
  await again('--console-port', port)
  t.has(await signIn(ours), { status: 401 }, 'forgotten for good')
  await admit()
  await home.run('stop')
  await home.run('purge', '--yes')
  await again('--console-port', port)
  t.has(await signIn(ours), { status: 401 }, 'after purge')
})
