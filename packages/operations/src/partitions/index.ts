// Measures, spreads and throttles partitions.
export { type Size, sizesOf } from '../sizes.ts'
export { type Placed, rebalanced, spread, withoutBroker } from './spread.ts'
export { endThrottle, type Move, throttle, unlessDeleted } from './throttling.ts'
