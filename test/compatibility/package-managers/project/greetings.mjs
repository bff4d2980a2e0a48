// A worker runs a module's export, and never in place of another definition.
import { System } from 'actorlog/actors'
import { greeter, greeterOf, later } from './greeter.mjs'

// The others run on the caller's thread, with a warning.
process.emitWarning = () => {}
const said = []
for (const definition of [greeter, greeterOf('made'), await later('later'), greeter]) {
  const system = await System.start({ workers: 1 })
  said.push(await (await system.spawn(definition, 'a')).ask.say())
  await system.close()
}
console.log(said.join(', '))
