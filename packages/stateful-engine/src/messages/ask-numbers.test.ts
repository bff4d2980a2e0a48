// Which earlier ask each ask of a handler's next attempt repeats.
import t from 'tap'
import { AskNumbers, type MadeAsk } from './ask-numbers.ts'

const argsOf = (value: number) => ({ canonical: value, legacy: () => -value })

function attempts() {
  const made: MadeAsk[] = []
  return (...args: number[]) => {
    const numbers = new AskNumbers(made)
    return args.map(argsOf).map((it) => numbers.repeat(0, it) ?? numbers.add(0, it).number)
  }
}

t.test('a number belongs to its arguments', async (t) => {
  const run = attempts()
  t.same(run(10, 20, 10), [1, 2, 3])
  t.same(run(20, 10, 10, 10), [2, 1, 3, 4])
  t.same(run(11, 21), [5, 6])
})

t.test('an earlier ask is unrepeated until it is repeated or retired', async (t) => {
  const made: MadeAsk[] = [1, 2, 3].map((it) => [0, -it, it])
  const numbers = new AskNumbers(made)
  numbers.repeat(0, argsOf(1))
  numbers.retire(0, 3)
  t.same([...numbers.unrepeated(0)], [2])
  t.same([...new AskNumbers(made).unrepeated(0)], [1, 2])
})

t.test('asks beyond those that are stored keep their places', async (t) => {
  const run = attempts()
  const many = Array.from({ length: 600 }, (_, at) => at + 1)
  t.same([run(...many), run(...many)], [many, many])
})

t.test('asks that the first release has stored are known by its hash', async (t) => {
  const numbers = new AskNumbers([
    [0, -10],
    [0, -20],
  ])
  t.equal(numbers.repeat(0, argsOf(20)), 2)
})
