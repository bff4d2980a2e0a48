// Runs the lamp; without "type": "module", tsx compiles both files to CommonJS.
import { System } from 'actorlog/actors'
import { lamp } from './lamp'

void System.start({ workers: 1 }).then(async (system) => {
  const ref = await system.spawn(lamp, 'hall')
  if ((await ref.ask.worker()) !== 1) throw new Error('The lamp is on the main thread.')
  void ref.tell.toggle()
  console.log(await ref.ask.toggle())
  await system.close()
})
