// The functions that define what runs on a cluster. In the bundle, the first call loads their code; that makes this a
// module with code of its own, which must not be the index, or the index would load all that it exports.
export { entity, processor, workflow } from './on-demand.ts'
