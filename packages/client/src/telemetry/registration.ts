// Where `@opentelemetry/api` keeps what an application has registered. It has no imports, so that a program can look
// there before it loads the client.

/** A key of `globalThis`, which is set once something is registered. */
export const OPENTELEMETRY: symbol = Symbol.for('opentelemetry.js.api.1')
