// Resolves the settings of listeners.
export { inlinePem } from './inline-pem.ts'
export {
  ListenerError,
  type ListenerRequest,
  type ResolvedListeners,
  resolveListeners,
} from './listeners.ts'
