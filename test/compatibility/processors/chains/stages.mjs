// The processor of a stage. Chains.java has the same functions for Kafka Streams.
//
// A value of a source is `<id>@<time>`. A result names all that it was made from, and has no time in its payload.
import { KEYS, PAD } from './generate.mjs'
import { processor, textTopic } from './product.mjs'

/** Shorter than the default, so that a processor can be down for several times as long. */
export const IDLE_MS = 1000

const idOf = ({ value }) => value.split('@')[0]

/** A source has no `kind`, and no processor writes it. */
const writerOf = (from) => (from.kind === undefined ? {} : { filledBy: processorOf(from) })

/** A number below `bound`, by Java's `String.hashCode`. */
function hash(text, bound) {
  let sum = 0
  for (let at = 0; at < text.length; at++) sum = (Math.imul(sum, 31) + text.charCodeAt(at)) | 0
  return ((sum >>> 0) % 1009) % bound
}

export function processorOf(stage) {
  const { name, kind, window, table, history } = stage
  const input = stage.inputs.map((it) => textTopic(it.name))
  const output = textTopic(name)
  // Pads keep their keys, so that they reach every partition that has records.
  const newKey = (purpose, key, id) =>
    id === PAD ? key : KEYS[hash(`${id} ${purpose} ${name}`, KEYS.length)]
  function send(context, key, id) {
    const value = stage.deletes && id !== PAD && hash(`${id} delete`, 7) === 0 ? null : id
    context.send(output, { key: stage.sendsNewKey ? newKey('send', key, id) : key, value })
  }
  function late(record) {
    this.send(textTopic(`${name}-late`), { key: record.key, value: idOf(record) })
  }
  function join(left, right) {
    const ids = [left, right].map((it) => (it === undefined ? 'none' : idOf(it)))
    send(this, (left ?? right).key, ids.includes(PAD) ? PAD : `(${ids.join('+')})`)
  }
  function unmatched(record) {
    if (record.topic === input[0].name) join.call(this, record, undefined)
    else if (stage.join === 'outer') join.call(this, undefined, record)
  }
  const OPTIONS = {
    map: () => ({
      process(_, record) {
        const id = idOf(record)
        if (id === PAD) send(this, record.key, PAD)
        else if (!stage.filters || hash(`${id} filter`, 4) > 0) send(this, record.key, `${id}'`)
      },
    }),
    window: () => ({
      window,
      state: () => ({ ids: [] }),
      process: ({ ids }, record) => ids.push(idOf(record)),
      ...(window.gap && { merge: (earlier, later) => earlier.ids.push(...later.ids) }),
      closed({ ids }, { key, start, end }) {
        const isPad = ids.every((id) => id === PAD)
        // Within the minute, so that a seed gives the same new keys whenever it runs.
        const span = `${start % 60_000}-${end % 60_000}`
        send(this, key, isPad ? PAD : `[${key}:${span}:${ids.sort()}]`)
      },
      late,
    }),
    join: () => ({ window, join, late, ...(stage.join !== 'inner' && { unmatched }) }),
    lookup: () => ({
      tables: {
        rows: { topic: textTopic(table.name), ...writerOf(table), ...(history && { history }) },
      },
      process(_, record) {
        const id = idOf(record)
        if (id === PAD) return send(this, record.key, PAD)
        const key = stage.isForeignKey ? newKey('lookup', record.key, id) : record.key
        const row = idOf({ value: this.tables.rows.get(key) ?? PAD })
        send(this, record.key, `(${id}=${row === PAD ? 'none' : row})`)
      },
    }),
  }
  const keyBy = (it) => (stage.keyBy === 'new' ? newKey('keyBy', it.key, idOf(it)) : it.key)
  return processor(name, {
    input: stage.inputs.map((it, at) =>
      it.kind ? { topic: input[at], ...writerOf(it) } : input[at],
    ),
    idleTimeout: IDLE_MS,
    ...(stage.hasTimestampFunction && { timestamp: ({ value }) => Number(value.split('@')[1]) }),
    ...(stage.keyBy && { keyBy }),
    ...OPTIONS[kind](),
  })
}
