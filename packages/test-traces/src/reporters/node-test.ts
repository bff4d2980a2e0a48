// The parts of the reporter for node:test.
export { NodeTestSpans } from './node-test-spans.ts'
export { SPANS_VARIABLE } from './span-line.ts'
export { SpanWriter } from './span-writer.ts'
