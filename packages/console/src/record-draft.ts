// Decides what Produce and Send again write. A record keeps its bytes, schema and partition, except for what the user
// has changed. The request has only the changes, and the command is made of that request.

import { base64Of, exactBytes } from './exact-bytes.ts'
import { isJson } from './json-text.ts'
import { type ProduceCommand, produceCommand } from './produce-command.ts'
import { typedBytes } from './typed-bytes.ts'
import type { PartEdit, ProtoChoice, RecordView, RecordWrite } from './views.ts'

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
  readonly isTombstone: boolean
  readonly headers: RecordWrite['headers']
  readonly removedHeaders: readonly string[]
  /** These three say how to write a part that no original has bytes for. The first that has the part counts. */
  readonly formats: ByPart<string>
  readonly proto?: ProtoChoice | undefined
  readonly topicSubjects: ByPart<string>
}

/** How a key or value is edited. `text` is what the editor begins with. */
export type Editor = { readonly text: string } & (
  | { readonly form: 'text' | 'base64' | 'proto' }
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
    if (subject) return { form: 'subject', text: '', subject }
    // Java's serializer writes a UUID as text.
    if (format) return { form: 'format', text: '', format, isText: format === 'uuid' }
    return { form: proto?.[part] ? 'proto' : 'text', text: '' }
  }
  const decoded = part === 'key' ? original?.decodedKey : original?.decodedValue
  if (decoded === undefined || 'error' in decoded)
    return typeof bytes === 'string' && !bytes.includes('\0')
      ? { form: 'text', text: bytes }
      : { form: 'base64', text: base64Of(exactBytes(bytes)) }
  const { json: text, format, schemaId, message } = decoded
  if (format !== undefined)
    return typeof bytes === 'string' && exactBytes(bytes).length > 16
      ? { form: 'format', text: bytes, format, isText: true }
      : { form: 'format', text, format, isText: false }
  if (schemaId === undefined) return { form: 'proto', text }
  const subject = subjects[part]
  return subject
    ? { form: 'subject', text, subject, message }
    : { form: 'own schema', text, schemaId }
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
    case 'base64':
      return { base64: text }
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
      if (!isKeyText && !isBlank && !isJson(text, Infinity))
        return { problem: `The ${part} is not JSON.` }
      if (editor.form === 'own schema') return { json: text, keepsSchema: true }
      if (editor.form !== 'subject') return { json: text }
      return { json: text, subject: editor.subject, message: editor.message }
    }
  }
}

/** UTF-8 has no form for it. */
function hasHalfPair(text: string): boolean {
  return /\p{Cs}/u.test(text)
}
