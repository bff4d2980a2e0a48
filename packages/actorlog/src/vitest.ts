// `actorlog/vitest`: the reporter that gives `exec` the span of each test.
import { VitestReporter } from '@actorlog/test-traces/vitest'

export { VitestReporter }

/** @alias Runners load the default export. */
export default VitestReporter
