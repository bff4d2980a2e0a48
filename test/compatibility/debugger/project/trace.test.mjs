import { expect, test } from 'vitest'
import { till } from './throwing.ts'
import { placeOfFailure } from './trace.mjs'

test('the stack names the line of the source', { timeout: 120_000 }, async () => {
  expect(await placeOfFailure(till)).toBe(':13')
})
