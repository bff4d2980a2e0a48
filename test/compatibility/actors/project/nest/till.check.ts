// A NestJS application under Jest. The file's ending keeps vitest from running it.
import { expect, test } from '@jest/globals'
import { Test } from '@nestjs/testing'
import { System } from 'actorlog/actors'
import { Actors, BankService } from './application'
import { till as fake } from './demo/till'
import { Bank, till } from './till'

test('a handler gets a provider of the application', async () => {
  const application = await Test.createTestingModule({ providers: [Actors, BankService] }).compile()
  await application.init()
  const ref = await application.get(Actors).system.spawn(till, 'a')
  expect(await ref.ask.pay()).toBe('the provider on 0')
  await application.close()
})

test('a worker loads the definition, and opens the service', async () => {
  const system = await System.start({ workers: 1, services: [Bank.withSettings('the bank')] })
  expect(await (await system.spawn(till, 'a')).ask.pay()).toBe('the bank on 1')
  expect(await (await system.spawn(fake, 'b')).ask.pay()).toBe('the fake')
  await system.close()
})
