// The description of a chain of two to four processors, and its input, from a seed. Both sides are built from it.
//
// A stage gets only the `grace` and `history` that the disorder of its own input calls for: none behind `closed`.

export const KEYS = ['k0', 'k1', 'k2', 'k3', 'k4', 'k5']
/** The event time that the input spans. */
export const SPAN_MS = 8000
/** Records with this value come before and after the input, and only move time. They are not compared. */
export const PAD = 'pad'
/** Every window's size divides it, so the result of a pad has the time of that pad, and joins those of other topics. */
export const PAD_MS = 12_000
/** The furthest that a record is out of order, unless it is made to be late. */
const DELAY_MAX_MS = 1500

/** A generator of whole numbers below a bound. */
export function randomOf(seed) {
  let state = seed
  return (bound) => {
    state = (state + 0x9e3779b9) | 0
    let bits = Math.imul(state ^ (state >>> 16), 0x21f0aaad)
    bits = Math.imul(bits ^ (bits >>> 15), 0x735a2d97)
    return Math.floor((((bits ^ (bits >>> 15)) >>> 0) / 2 ** 32) * bound)
  }
}

/**
 * `sources` are the topics that the test writes, and `stages` the processors, each behind those that it reads. Both have
 * a `name`, which is that of their topic, its `partitions`, and the `disorder` of its records in ms.
 */
export function chainOf(seed) {
  const below = randomOf(seed)
  const pick = (...choices) => choices[below(choices.length)]
  const [name, sources, stages] = [`c${seed}`, [], []]
  const hasPayloadTimes = below(4) > 0
  const usual = pick(2, 3, 3, 4)
  const partitions = () => (below(4) === 0 ? pick(1, 2, 3, 4) : usual)

  function source(role) {
    const shared = sources.find((it) => it.role === 'stream' && it.delays === undefined)
    if (role === 'stream' && shared !== undefined && below(4) === 0)
      return Object.assign(shared, { isShared: true })
    const prefix = 'abcde'[sources.length]
    const disorder = role === 'ordered table' ? 0 : pick(0, 100, 300, 600)
    const made = { name: `${name}-${prefix}`, prefix, role, partitions: partitions(), disorder }
    sources.push(made)
    return made
  }

  /** The source of a topic that only maps have passed on, if no other stage depends on its disorder. */
  function ownSource(from) {
    if (from.kind === 'map') return ownSource(from.inputs[0])
    return from.kind === undefined && from.role === 'stream' && !from.isShared ? from : undefined
  }

  function add(kind, inputs, role, more) {
    const isFirst = inputs.every((it) => it.kind === undefined)
    for (const input of inputs) input.hasTimestamps ||= !(isFirst && hasPayloadTimes)
    const mayMove = role !== 'ordered table'
    const isUneven = inputs.some((it) => it.partitions !== inputs[0].partitions)
    const stage = {
      name: `${name}-${stages.length + 1}`,
      kind,
      inputs,
      partitions: partitions(),
      disorder: Math.max(...inputs.map((it) => it.disorder)),
      level: 1 + Math.max(...[...inputs, more?.table].map((it) => it?.level ?? 0)),
      hasTimestampFunction: isFirst && hasPayloadTimes,
      keyBy: mayMove && below(3) === 0 ? 'new' : isUneven || below(8) === 0 ? 'same' : undefined,
      sendsNewKey: mayMove && below(3) === 0,
      ...more,
    }
    stages.push(stage)
    return stage
  }

  function two(count, role) {
    const share = below(count + 1)
    const first = build(share, role)
    let second = build(count - share, role)
    while (second === first) second = source(role)
    return [first, second]
  }

  const KINDS = {
    map: (count, role) => add('map', [build(count, role)], role, { filters: below(2) === 0 }),

    window(count, role) {
      const inputs = role === 'stream' && below(6) === 0 ? two(count, role) : [build(count, role)]
      const stage = add('window', inputs, role)
      const advance = pick(200, 300, 500)
      const shape = pick(
        { size: pick(200, 500, 600, 1000) },
        { size: pick(300, 400, 1500) },
        { size: advance * pick(2, 3), advance },
        { gap: pick(100, 200, 400) },
      )
      stage.window = { ...shape, grace: stage.disorder }
      stage.disorder = 0
      const own = inputs.length === 1 ? ownSource(inputs[0]) : undefined
      if (own === inputs[0] && stage.keyBy === undefined) {
        // Kafka Streams has the same sources here, so it gets the same grace, and drops the late records itself. The 5
        // keeps a session from ending exactly `gap` and `grace` before the stream time.
        stage.lateness = 'same'
        stage.window.grace = pick(0, 100, 300) + (shape.gap === undefined ? 0 : 5)
        own.delays = 'long'
      } else if (own !== undefined && Object.keys(shape).join() === 'size') {
        stage.lateness = 'slowest source'
        own.delays = shape.size + stage.window.grace
      }
      return stage
    },

    join(count, role) {
      const stage = add('join', two(count, role), role, { join: pick('inner', 'left', 'outer') })
      stage.window = { within: pick(50, 100, 300), grace: stage.disorder }
      return stage
    },

    lookup(count, role) {
      const share = count === 0 ? 0 : 1 + below(count)
      const input = build(count - share, role)
      // Without `history`, the lookup goes by the stream time, which is the record's own if the input is in order.
      const hasHistory = input.disorder > 0 || below(3) === 0
      const table = build(share, hasHistory ? 'table' : 'ordered table')
      const history = hasHistory ? Math.max(input.disorder, 100) : undefined
      const stage = add('lookup', [input], role, { table, history, isForeignKey: below(2) === 0 })
      if (table.kind === undefined) table.hasTimestamps = true
      if (table.kind === 'map') table.deletes = true
      let first = table
      let isWindowed = false
      for (; first.kind !== undefined; first = first.inputs[0])
        isWindowed ||= first.kind === 'window'
      // Two windows of a key never end at the same time, but those of two keys do, and either could win under one key.
      for (let it = table; isWindowed && it.kind !== undefined; it = it.inputs[0]) {
        it.sendsNewKey = false
        if (it.kind === 'window') break
        it.keyBy &&= 'same'
      }
      // A row is written before the records that need it, and so are the records that close its window.
      first.lead = isWindowed ? 'all' : first.disorder + 100
      if (hasHistory && ownSource(input) === input && below(2) === 0) {
        input.delays = 'long'
        Object.assign(stage, { lateness: 'history', disorder: DELAY_MAX_MS })
      }
      return stage
    },
  }

  /** A topic that `count` processors lead to. */
  function build(count, role) {
    if (count === 0) return source(role)
    const kinds = role === 'stream' ? ['map', 'window', 'window', 'join', 'lookup'] : ['map', 'map']
    return KINDS[pick(...kinds, 'map', 'window')](count - 1, role)
  }

  // The last stage depends on time, or nothing would show the time of its input.
  KINDS[pick('window', 'window', 'join', 'lookup')](pick(1, 2, 3), 'stream')
  for (const each of sources) each.records = recordsOf(each, below)
  return { name, seed, sources, stages }
}

/** In the order of their `arrival`. Times count from the beginning of the input. */
function recordsOf({ prefix, disorder, delays, lead }, below) {
  const records = []
  const latest = new Map()
  const taken = new Set()
  // With few records, a partition often has no open window.
  const step = below(4) === 0 ? 30 + below(30) : 6 + below(14)
  for (let arrival = 0; arrival < SPAN_MS; arrival += 10 * below(step)) {
    const key = KEYS[below(KEYS.length)]
    let time = arrival - (below(3) === 0 ? 10 * below(disorder / 10 + 1) : 0)
    if (delays === 'long' && below(8) === 0) time = arrival - 10 * below(DELAY_MAX_MS / 10)
    else if (typeof delays === 'number' && latest.has(key) && below(10) === 0)
      time = latest.get(key) - delays - 10 * below(50)
    // Of two rows with one key and time, either could win.
    while (typeof lead === 'number' && taken.has(time)) time++
    taken.add(time)
    latest.set(key, Math.max(time, latest.get(key) ?? time))
    records.push({ id: `${prefix}${records.length}`, key, time, arrival })
  }
  return records
}

/** One line, such as `1 = map(a/3 ~100 by payload)/3; 2 = window(1, keyBy new, size 500, grace 100)/2`. */
export function describe({ name, stages }) {
  const short = (it) => it.name.slice(name.length + 1)
  const topic = (it) => (it.kind ? short(it) : `${short(it)}/${it.partitions} ~${it.disorder}`)
  const lines = stages.map((stage) => {
    const { inputs, table, join, keyBy, window, history } = stage
    const words = [
      inputs.map(topic).join(' and ') + (stage.hasTimestampFunction ? ' by payload' : ''),
      table && `table ${topic(table)}`,
      history && `history ${history}`,
      join,
      keyBy && `keyBy ${keyBy}`,
      ...Object.entries(window ?? {}).map((it) => it.join(' ')),
      stage.sendsNewKey && 'sends a new key',
    ]
    return `${short(stage)} = ${stage.kind}(${words.filter(Boolean).join(', ')})/${stage.partitions}`
  })
  return lines.join('; ')
}
