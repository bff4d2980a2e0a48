// What each process runs.
export { cart } from './cart.js'
export { nightly } from './nightly.js'
