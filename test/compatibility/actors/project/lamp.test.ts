// TypeScript actors on worker threads, under vitest.
import { System } from 'actorlog/actors'
import { expect, test, vi } from 'vitest'
import { socket as namesake } from './demo/lamp'
import { lamp, socket, withPower } from './lamp'

test('a TypeScript actor runs on a worker thread', { timeout: 60_000 }, async () => {
  await using system = await System.start({ workers: 1 })
  const ref = await system.spawn(lamp, 'hall')
  expect(await ref.ask.toggle()).toBe(1n)
  expect(await ref.ask.worker()).toBe(1)
  await expect(ref.ask.fail()).rejects.toMatchObject({ cause: { message: 'burnt out' } })
})

test('only the export runs on a worker, also after a reset', { timeout: 60_000 }, async () => {
  await using system = await System.start({ workers: 1 })
  const second = withPower(1)
  vi.resetModules()
  const again = await import('./lamp')
  const powers = []
  for (const [at, each] of [second, namesake, socket, again.socket].entries())
    powers.push(await (await system.spawn(each, `${at}`)).ask.power())
  expect(powers).toEqual(['1 W on 0', '2 W on 0', '60 W on 1', '60 W on 1'])
})
