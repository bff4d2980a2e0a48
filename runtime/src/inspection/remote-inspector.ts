// Turns a way to deliver calls into an inspector with asynchronous methods.
import type { Inspector, RemoteInspector } from './reports.ts'

/** An inspector on this thread, or a proxy of one on another. */
type Callee = Inspector | RemoteInspector

/** `deliver` finds the inspector, makes the call, and rejects if its thread is down. */
export function remoteInspector(
  deliver: <Result>(call: (inspector: Callee) => Result | Promise<Result>) => Promise<Result>,
): RemoteInspector {
  return {
    list: (pattern, limit) => deliver((it) => it.list(pattern, limit)),
    load: () => deliver((it) => it.load()),
    detail: (path) => deliver((it) => it.detail(path)),
    crash: (path) => deliver((it) => it.crash(path)),
    stall: (path, durationMs) => deliver((it) => it.stall(path, durationMs)),
    endStalls: () => deliver((it) => it.endStalls()),
    pollTrace: (id, filter) => deliver((it) => it.pollTrace(id, filter)),
    endTrace: (id) => deliver((it) => it.endTrace(id)),
  }
}
