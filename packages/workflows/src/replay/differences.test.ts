// What a replay compares of the errors of handlers.
import { RefusalError } from '@actorlog/runtime/actors'
import t from 'tap'
import { type Entry, thrownOutcome } from '../store/records.ts'
import { handledOf } from './differences.ts'

t.test(
  "a handler's refusal has the digest that 0.10.0 has stored of its redacted copy",
  async (t) => {
    const refusal = Object.assign(new RefusalError('no'), { code: 'password=weak' })
    t.same(handledOf({} as Entry, thrownOutcome(refusal), 0).answer, {
      name: 'RefusalError',
      code: 'password=[redacted]',
    })
  },
)
