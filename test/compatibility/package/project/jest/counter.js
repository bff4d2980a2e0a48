// An actor in CommonJS, which its worker thread loads outside Jest.
const { threadId } = require('node:worker_threads')
const { actor } = require('actorlog/actors')

exports.counter = actor('counter', {
  module: __filename,
  state: () => ({ n: 0n }),
  on: {
    add: (state, by) => {
      state.n += by
    },
    get: (state) => ({ n: state.n, at: new Date(0), threadId }),
  },
})
