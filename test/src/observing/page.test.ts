// The server of a system's page. The page itself is tested in `compatibility/console`.
import { System } from 'actorlog/actors'
import t from 'tap'
import { car } from './observed.ts'

t.setTimeout(120_000)

t.test('it serves the view behind its token, without a cluster, until `close`', async (t) => {
  const system = await System.start({ workers: 0, console: true })
  const { origin, hash, port } = new URL(system.consoleUrl ?? '')
  const get = (path: string, token = hash.slice('#token='.length)) =>
    fetch(`${origin}${path}`, { headers: { authorization: `Bearer ${token}` } })
  const json = async (path: string) => await (await get(path)).json()
  await (await system.spawn(car, 'a')).ask.drive(3)
  const { actors } = await system.inspect()
  t.match(await json('/v1/system'), { isReady: true, actors, programs: [] })
  t.same(await json('/v1/system/actors?parent=&by=handled'), { actors })
  const one = `/v1/system/actor?key=${encodeURIComponent(actors[0]?.key ?? '')}`
  t.match(await json(one), { id: 'a', state: undefined })
  t.match(await json(`${one}&state=true`), { state: '{ km: 3 }' })
  t.match(await json('/v1/system?by=size'), { code: 'ACTOR_INVALID_ARGUMENT', error: /'by' takes/ })
  t.equal((await get('/v1/system/actor?key=x')).status, 404)
  t.equal((await get(one, 'wrong')).status, 401)
  t.match(await (await get('/', 'wrong')).text(), /<script type="module"/)
  await t.rejects(System.start({ workers: 0, console: Number(port) }), /in use|EADDRINUSE/)
  await system.close()
  await t.rejects(get('/v1/system'))
})

t.test('a system without the option has no page', async (t) => {
  await using system = await System.start({ workers: 0 })
  t.equal(system.consoleUrl, undefined)
  await t.rejects(System.start({ console: 'yes' as never }), /'console' takes/)
})
