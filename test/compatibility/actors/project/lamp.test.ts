// TypeScript actors on worker threads, under vitest.
import { System } from 'actorlog/actors'
import { expect, test } from 'vitest'
import { lamp } from './lamp'

test('a TypeScript actor runs on a worker thread', { timeout: 60_000 }, async () => {
  await using system = await System.start({ workers: 1 })
  const ref = await system.spawn(lamp, 'hall')
  expect(await ref.ask.toggle()).toBe(1n)
  expect(await ref.ask.worker()).toBe(1)
  await expect(ref.ask.fail()).rejects.toMatchObject({ cause: { message: 'burnt out' } })
})
