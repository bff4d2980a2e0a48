// Runs the counter from CommonJS.
const { System } = require('actorlog/actors')
const { counter } = require('./counter.cjs')

System.start({ workers: 1 }).then(async (system) => {
  const ref = await system.spawn(counter, 'cart-42')
  ref.tell.add(2n)
  console.log(await ref.ask.get())
  await system.close()
})
