// Parses JUnit XML into names, results and times. Messages and output are not kept: they may have values and secrets.
import { StringDecoder } from 'node:string_decoder'
import type { TraceTest } from '@actorlog/console'
import { count } from '@actorlog/user-io/text'
import { SAXParser } from 'sax'
import { shortName, TESTS_MAX, type XmlName } from '../spans/run-test.ts'

const DEPTH_MAX = 100
const ATTRIBUTES_MAX = 1_000
const PIECE_BYTES = 16 * 1024
/** Of an attribute or a comment. Until it ends, sax may keep it in parts of one character, at 32 bytes each. */
const UNFINISHED_LENGTH_MAX = 4_000_000
/** More than we keep of any value. */
const VALUE_LENGTH_MAX = 1_000

/** A `testsuite` or `testsuites` element. */
export interface JunitSuite {
  /** As it is written. */
  readonly timestamp: string | undefined
  readonly durationMs: number | undefined
}

/** A `testcase` element. */
export interface JunitCase {
  /** With its class. */
  readonly name: string
  readonly xmlName: XmlName
  readonly durationMs: number | undefined
  readonly suite: JunitSuite
  result: TraceTest['result']
  /** node:test lists the failure of such a test, but does not count it. */
  isTodo: boolean
}

/** One file. */
export interface JunitReport {
  /** The name of a root `testsuites`, where some writers declare themselves. */
  readonly title: string | undefined
  readonly cases: readonly JunitCase[]
}

type Attributes = Readonly<Record<string, string | undefined>>

/** Throws if the bytes are no JUnit XML, and as soon as they have more than `casesMax` tests. */
export function parseJunit(bytes: Buffer, encoding: BufferEncoding, casesMax: number): JunitReport {
  const parser = new SAXParser(true, { maxBufferLength: UNFINISHED_LENGTH_MAX })
  const open: (JunitSuite | JunitCase | undefined)[] = []
  const cases: JunitCase[] = []
  let root: Pick<JunitReport, 'title'> | undefined
  parser.onerror = ({ message }) => {
    if (message.startsWith('Max buffer length exceeded'))
      throw new Error(`a value has more than ${count(UNFINISHED_LENGTH_MAX)} characters`)
    throw new Error(`line ${parser.line + 1} is not valid XML (${message.split('\n')[0]})`)
  }
  parser.onclosetag = () => void open.pop()
  boundAttributes(parser)
  parser.onopentag = ({ name: tag, attributes }) => {
    const parent = open.at(-1)
    const isSuite = tag === 'testsuite' || tag === 'testsuites'
    if (open.length === 0) {
      if (!isSuite) throw new Error('it is not JUnit XML')
      root = { title: tag === 'testsuites' ? shortName(attributes['name'] ?? '') : undefined }
    }
    if (open.length >= DEPTH_MAX) throw new Error(`it has more than ${DEPTH_MAX} levels`)
    if (parent !== undefined && 'result' in parent) noteResult(parent, tag, attributes)
    else if (parent !== undefined && tag === 'testcase') {
      if (cases.length >= casesMax) throw new Error(`the limit is ${count(TESTS_MAX)} tests`)
      const test = caseOf(attributes, parent)
      cases.push(test)
      open.push(test)
      return
    }
    open.push(isSuite ? suiteOf(attributes) : undefined)
  }
  const decoder = new StringDecoder(encoding)
  for (let at = 0; at < bytes.length; at += PIECE_BYTES)
    parser.write(decoder.write(bytes.subarray(at, at + PIECE_BYTES)))
  parser.write(decoder.end()).close()
  if (root === undefined) throw new Error('it is empty')
  return { ...root, cases }
}

/** sax keeps the attributes of each open element, so they are counted and cut as they arrive. */
function boundAttributes(parser: SAXParser): void {
  let attributeCount = 0
  parser.onopentagstart = () => {
    attributeCount = 0
  }
  parser.onattribute = ({ name, value }) => {
    if (++attributeCount > ATTRIBUTES_MAX)
      throw new Error(`an element has more than ${count(ATTRIBUTES_MAX)} attributes`)
    if (parser.tag !== null) parser.tag.attributes[name] = value.slice(0, VALUE_LENGTH_MAX)
  }
}

function suiteOf({ timestamp, time = '' }: Attributes): JunitSuite {
  return { timestamp: timestamp && shortName(timestamp), durationMs: durationOf(time) }
}

/** Jest repeats the name as the class, and Surefire gives a failed hook no name. */
function caseOf(
  { name = '', classname = '', time = '' }: Attributes,
  suite: JunitSuite,
): JunitCase {
  const xmlName = { className: shortName(classname).trim(), name: shortName(name).trim() }
  const parts = new Set([xmlName.className, xmlName.name])
  return {
    name: [...parts].filter(Boolean).join(' > ') || '(no name)',
    xmlName,
    durationMs: durationOf(time),
    suite,
    result: 'passed',
    isTodo: false,
  }
}

/** Surefire 2 writes `1,234.5`. Without the point, a comma may also be a decimal sign, so that time is unknown. */
function durationOf(time: string): number | undefined {
  const seconds = Number(time.includes('.') ? time.replaceAll(',', '') : time)
  return time.trim() !== '' && Number.isFinite(seconds) && seconds >= 0
    ? seconds * 1_000
    : undefined
}

function noteResult(test: JunitCase, tag: string, { type }: Attributes): void {
  const isFlaky = tag === 'flakyFailure' || tag === 'flakyError'
  test.isTodo ||= tag === 'skipped' && type === 'todo'
  if (test.isTodo) test.result = 'skipped'
  else if (tag === 'failure' || tag === 'error') test.result = 'failed'
  if (test.result !== 'passed') return
  if (isFlaky) test.result = 'flaky'
  if (tag === 'skipped') test.result = 'skipped'
}
