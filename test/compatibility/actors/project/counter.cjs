// The counter in CommonJS.
const { actor } = require('actorlog/actors')

exports.counter = actor('counter', {
  module: __filename,
  state: () => ({ n: 0n }),
  on: {
    add: (s, by) => {
      s.n += by
    },
    get: async (s) => s.n,
  },
})
