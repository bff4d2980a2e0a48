// What `this` of a plain actor has, and `this` of an entity or a processor must refuse.
import { invalid } from '@actorlog/runtime/actors'

/** The types of both contexts lack these methods. JavaScript gets a reason in place of "is not a function". */
export abstract class StoredContext {
  stash(): never {
    throw refusal('stash')
  }

  defer(): never {
    throw refusal('defer')
  }
}

function refusal(method: string): Error {
  return invalid(
    `An entity or a processor cannot ${method} a message, because each message is committed with its call. Keep the request in the state, or use a workflow.`,
  )
}
