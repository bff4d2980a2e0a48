// `actorlog/jest`: the reporter that gives `exec` the span of each test.
import { JestReporter } from '@actorlog/test-traces/jest'

export { JestReporter }

/** @alias Runners load the default export. */
export default JestReporter
