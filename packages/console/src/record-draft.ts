// Decides what Produce and Send again write. A record keeps its bytes, schema and partition, except for what the user
// has changed. The request has only the changes, and the command is made of that request.

import { base64Of, exactBytes } from './exact-bytes.ts'
import { bytesOfHex, hexOf } from './hex-text.ts'
import { gapOf, indentedJson, isJson, type JsonGap, onOneLine } from './json-text.ts'
import { type ProduceCommand, produceCommand } from './produce-command.ts'
import { typedBytes } from './typed-bytes.ts'
import type { DecodedView, PartEdit, ProtoChoice, RecordView, RecordWrite } from './views.ts'

export type Part = 'key' | 'value'
type ByPart<Value> = { readonly [Name in Part]?: Value | undefined }

/** What the user has entered into the dialog, and what the page knows of the topic. */
export interface RecordDraft {
  /** The record to send again, with nothing cut off. */
  readonly original?: RecordView | undefined
  readonly topic: string
  readonly partition?: number | undefined
  /** The exact texts of the editors that were touched. */
  readonly texts: ByPart<string>
  /** The subjects that the user has typed. An empty one means none. */
  readonly subjects: ByPart<string>
  /** The messages of Protobuf that the user has chosen. Each counts only for its subject. */
  readonly messages?: ByPart<{ readonly subject: string; readonly message: string }>
  readonly isTombstone: boolean
  readonly headers: RecordWrite['headers']
  readonly removedHeaders: readonly string[]
  /** These three say how to write a part that no original has bytes for. The first that has the part counts. */
  readonly formats: ByPart<string>
  readonly proto?: ProtoChoice | undefined
  readonly topicSubjects: ByPart<string>
}

/** Text has no other control characters than tabs and line ends. */
const BINARY = /[^\P{Cc}\t\r\n]/u

/**
 * How a key or value is edited. `text` is what the editor begins with. With `gap`, that is indented JSON, which is
 * written on one line again.
 */
export type Editor = { readonly text: string; readonly gap?: JsonGap } & (
  | { readonly form: 'text' | 'hex' | 'proto' }
  | { readonly form: 'format'; readonly format: string; readonly isText: boolean }
  | { readonly form: 'own schema'; readonly schemaId: number | string }
  | { readonly form: 'subject'; readonly subject: string; readonly message?: string | undefined }
)

/** What to send, or why nothing can be sent. */
export type Decision =
  | { readonly write: RecordWrite; readonly command: ProduceCommand | undefined }
  | { readonly problem: string }

export function decideWrite(draft: RecordDraft): Decision {
  const { original, topic, partition, headers, removedHeaders, proto } = draft
  const [key, value] = [editOf(draft, 'key'), editOf(draft, 'value')]
  if (key && 'problem' in key) return key
  if (value && 'problem' in value) return value
  if (headers.flat().some(hasHalfPair)) return { problem: 'A header has half a surrogate pair.' }
  const write: RecordWrite = {
    ...{ topic, partition, key, value, headers, proto },
    ...(original && {
      original: {
        topic: original.topic,
        topicId: original.topicId,
        partition: original.partition,
        offset: String(original.offset),
      },
      removedHeaders,
    }),
  }
  return { write, command: produceCommand(write) }
}

export function editorOf(draft: RecordDraft, part: Part): Editor {
  const { original, formats, proto, topicSubjects, subjects } = draft
  const bytes = original?.[part] ?? null
  if (bytes === null) {
    const format = formats[part]
    const subject = subjects[part] ?? (format || proto?.[part] ? '' : topicSubjects[part])
    if (subject) return { text: '', ...bySubject(draft, part, subject) }
    // Java's serializer writes a UUID as text.
    if (format) return { form: 'format', text: '', format, isText: format === 'uuid' }
    return { form: proto?.[part] ? 'proto' : 'text', text: '' }
  }
  const decoded = decodedOf(draft, part)
  if (typeof bytes === 'string' && isPlainText(draft, part)) {
    const subject = subjects[part] ?? (takesTopicSubject(draft, part) ? topicSubjects[part] : '')
    return { text: bytes, ...(subject ? bySubject(draft, part, subject) : { form: 'text' }) }
  }
  if (decoded === undefined || 'error' in decoded)
    return { form: 'hex', text: hexOf(exactBytes(bytes), true) }
  const { json, format, schemaId, message } = decoded
  if (format !== undefined)
    return typeof bytes === 'string' && exactBytes(bytes).length > 16
      ? { form: 'format', text: bytes, format, isText: true }
      : { form: 'format', text: json, format, isText: false }
  const gap = gapOf(json)
  const shown = gap === undefined ? { text: json } : { text: indentedJson(json), gap }
  if (schemaId === undefined) return { ...shown, form: 'proto' }
  const subject = subjects[part]
  return {
    ...shown,
    ...(subject ? bySubject(draft, part, subject, message) : { form: 'own schema', schemaId }),
  }
}

/** Whether the original's part is text that no schema has encoded. What could not be decoded may hold lengths. */
export function isPlainText(draft: RecordDraft, part: Part): boolean {
  const bytes = draft.original?.[part]
  return typeof bytes === 'string' && !BINARY.test(bytes) && decodedOf(draft, part) === undefined
}

/** Whether a subject of the topic would encode the part: it is new, or it is plain text from another topic. */
export function takesTopicSubject(draft: RecordDraft, part: Part): boolean {
  const { original, subjects, topic } = draft
  if (subjects[part] !== undefined) return false
  if (original === undefined || original[part] === null) return true
  const isEmpty = (draft.texts[part] ?? original[part]) === ''
  return original.topic !== topic && !isEmpty && isPlainText(draft, part)
}

function decodedOf({ original }: RecordDraft, part: Part): DecodedView | undefined {
  return part === 'key' ? original?.decodedKey : original?.decodedValue
}

function bySubject({ messages }: RecordDraft, part: Part, subject: string, usual?: string) {
  const chosen = messages?.[part]
  const message = chosen?.subject === subject ? chosen.message : usual
  return { form: 'subject', subject, message } as const
}

/** Undefined: the part stays as the original has it. */
function editOf(draft: RecordDraft, part: Part): PartEdit | { problem: string } | undefined {
  const editor = editorOf(draft, part)
  const text = draft.texts[part] ?? editor.text
  const before = draft.original?.[part]
  if (part === 'value' && draft.isTombstone) return before === null ? undefined : null
  const isSame = text === editor.text && editor.form !== 'subject'
  if (isSame && before !== undefined && before !== null) return undefined
  if (part === 'key' && text === '') return before === null ? undefined : null
  if (hasHalfPair(text)) return { problem: `The ${part} has half a surrogate pair.` }
  switch (editor.form) {
    case 'text':
      return { text }
    case 'hex': {
      const bytes = bytesOfHex(text)
      if (bytes !== undefined) return { base64: base64Of(bytes) }
      return { problem: `The ${part} is not hex. Write two digits for each byte, as in ff d8 0d.` }
    }
    case 'format': {
      const bytes = typedBytes(editor.format, text)
      if (bytes === undefined) return { problem: `The ${part} is no ${editor.format}.` }
      return editor.isText ? { text: text.trim() } : { base64: base64Of(bytes) }
    }
    default: {
      // A key of a schema needs no quotes.
      const isKeyText = part === 'key' && editor.form !== 'proto'
      // An empty dialog shows its command too. Neither that nor the request writes anything.
      const isBlank = text === '' && draft.original === undefined
      const isValid = isJson(text, Infinity)
      if (!isKeyText && !isBlank && !isValid) return { problem: `The ${part} is not JSON.` }
      const json = isValid && editor.gap !== undefined ? onOneLine(text, editor.gap) : text
      if (editor.form === 'own schema') return { json, keepsSchema: true }
      if (editor.form !== 'subject') return { json }
      return { json, subject: editor.subject, message: editor.message }
    }
  }
}

/** UTF-8 has no form for it. */
function hasHalfPair(text: string): boolean {
  return /\p{Cs}/u.test(text)
}
