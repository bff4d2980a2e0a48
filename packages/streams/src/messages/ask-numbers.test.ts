// Which earlier ask each ask of a handler's next attempt repeats.
import t from 'tap'
import { AskNumbers, type MadeAsk } from './ask-numbers.ts'

function attempts() {
  const made: MadeAsk[] = []
  return (...args: number[]) => {
    const numbers = new AskNumbers(made)
    return args.map((each) => numbers.numberOf(0, { canonical: each, legacy: -each }).number)
  }
}

t.test('an ask is known by its arguments, and otherwise by its place', async (t) => {
  const run = attempts()
  t.same(run(10, 20, 10), [1, 2, 3])
  t.same(run(20, 10, 10, 10), [2, 1, 3, 4])
  t.same(run(11, 21), [1, 2])
})

t.test('a wrong guess fails the attempt, and is not made again', async (t) => {
  const run = attempts()
  run(10)
  t.throws(() => run(20, 10), /another order/)
  t.same(run(20, 10), [2, 1])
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
  t.same(numbers.numberOf(0, { canonical: 20, legacy: -20 }), { number: 2, isGuess: false })
})
