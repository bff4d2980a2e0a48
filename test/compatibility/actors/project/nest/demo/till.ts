// A fake, in a file with the name of its module.
import { actor } from 'actorlog/actors'
import { Bank } from '../till'

export const till = actor('till', {
  module: require.resolve('../till'),
  services: [Bank],
  on: { pay: () => 'the fake' },
})
