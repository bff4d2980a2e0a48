// The time limit and the signal of a tool's call.
import { type CallOptions, type Client, Deadline } from '@actorlog/client'

/** Without a `timeout` there is none, as a changelog may be long. */
export async function withinLimits<Result>(
  { doors }: Client,
  options: CallOptions,
  work: (signal: AbortSignal) => Promise<Result>,
): Promise<Result> {
  const ended = new AbortController()
  const deadline = new Deadline(doors, options, Number.MAX_SAFE_INTEGER)
  try {
    return await deadline.race(() => work(ended.signal))
  } finally {
    ended.abort()
  }
}
