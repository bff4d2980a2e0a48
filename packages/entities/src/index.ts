// Defines entities, and calls them.

export { Caller } from './calls/caller.ts'
export { defineKind, type EntityOptions, entity, NAME, PARTITIONS } from './definition.ts'
export { type EntityContext, HandlerContext } from './handler/context.ts'
