// A project that uses our version of lmdb itself. A large value makes lmdb replace the buffer that it reads into.
const { Cluster } = require('actorlog')
const { entity, System } = require('actorlog/actors')

const note = entity('note', {
  partitions: 1,
  state: () => ({ text: '' }),
  on: {
    write(state, text) {
      state.text = text
    },
    read: (state) => state.text,
  },
})

async function main() {
  const cluster = await Cluster.start({ brokers: 1 })
  const ask = async (method, ...args) => {
    const system = await System.start({ workers: 0, cluster, stateDir: 'notes' })
    await system.run(note)
    const answer = await system.entity(note, 'a').ask[method](...args)
    await system.close()
    return answer
  }
  await ask('write', 'kept')
  const own = require('lmdb').open({ path: 'own', encoding: 'binary' })
  own.putSync('large', Buffer.alloc(20_000, 'x'))
  own.transactionSync(() => own.getBinaryFast('large'))
  console.log(await ask('read'))
  await cluster.close()
}
void main()
