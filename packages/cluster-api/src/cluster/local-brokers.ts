// Brokers on the caller's thread. A module of its own, so that the bundle loads their code only when they are started.
export { startLocal } from '@actorlog/broker'
