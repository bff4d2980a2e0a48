// `exec --fixture --relay-stderr`: the owner of a fixture passes its lines on for as long as the owner lives.
// Surefire 2 hides a stderr that the fixture has inherited, and a pipe in its place would lose the last lines.
import { jsonLine } from '@actorlog/user-io/text'
import type { Io } from '../io.ts'

/** No variable has a dot in its name, so the line of the variables lacks this field. */
const FIELD = 'actorlog.stderr'

export function withRelayedStderr(io: Io): Io {
  const target = (): Io['stdout'] => (io.stdin.destroyed ? io.stderr : io.stdout)
  return {
    ...io,
    relaysStderr: true,
    stderr: {
      write: (text, done) =>
        io.stdin.destroyed
          ? io.stderr.write(text, done)
          : io.stdout.write(jsonLine({ [FIELD]: Buffer.from(text).toString() }), done),
      once: (event, listener) => target().once(event, listener),
    },
  }
}
