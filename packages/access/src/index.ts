// Who a client is, and what it may do.
export { ANONYMOUS } from './authentication/principal.ts'
