// The editor of a record's key or value, and the choice of its subject and message.

import type { VNode } from 'preact'
import { useId, useState } from 'preact/hooks'
import { afterInput, type EditedText, editedTextOf, exactText } from '../../src/edited-text.ts'
import { withEscapes } from '../../src/escapes.ts'
import { bytesOfHex } from '../../src/hex-text.ts'
import {
  type Editor,
  editorOf,
  isPlainText,
  type Part,
  type RecordDraft,
} from '../../src/record-draft.ts'
import { withQuery } from '../api.ts'
import { plural } from '../format.ts'
import { Field } from '../parts.tsx'
import { usePolled } from '../polling.ts'

const ROWS_MIN = 3
const ROWS_MAX = 14
const PREVIEW_BYTES = 200

export function PartEditor(props: {
  part: Part
  draft: RecordDraft
  /** Undefined: no registry is known. */
  suggestions: readonly string[] | undefined
  onText: (text: string) => void
  onSubject: (subject: string) => void
  onMessage: (chosen: { subject: string; message: string }) => void
}): VNode {
  const { part, draft, suggestions } = props
  const id = useId()
  const editor = editorOf(draft, part)
  const isPlain = (draft.original?.[part] ?? null) === null || isPlainText(draft, part)
  const [original] = useState(() => editedTextOf(editor.text))
  const [text, setText] = useState<EditedText>(() => editedTextOf(draft.texts[part] ?? editor.text))
  const onInput = (event: { currentTarget: HTMLInputElement | HTMLTextAreaElement }): void => {
    const { value, selectionEnd } = event.currentTarget
    const next = afterInput(original, text, value, selectionEnd ?? value.length)
    setText(next)
    props.onText(exactText(next))
  }
  const control = { id, value: text.shown, onInput, spellcheck: false }
  const hasSubject = editor.form === 'subject' || editor.form === 'own schema'
  return (
    <>
      <div class="field">
        <label for={id}>
          {part === 'key' ? 'Key' : 'Value'}
          {formOf(editor, isPlain)}
        </label>
        {part === 'value' || original.lineEnds.length > 0 ? (
          <textarea
            {...control}
            rows={Math.min(Math.max(text.lineEnds.length + 1, ROWS_MIN), ROWS_MAX)}
          />
        ) : (
          <input {...control} autocomplete="off" placeholder={hasEmptyKey(draft) ? '' : 'none'} />
        )}
        {editor.form === 'hex' && <BytesPreview hex={text.shown} />}
      </div>
      {(hasSubject || (isPlain && suggestions)) && (
        <Field
          label={`Subject of the ${part}`}
          placeholder={
            editor.form === 'own schema' ? `the record's own schema ${editor.schemaId}` : 'none'
          }
          suggestions={suggestions}
          value={editor.form === 'subject' ? editor.subject : ''}
          onValue={props.onSubject}
        />
      )}
      {editor.form === 'subject' && (
        <MessageChoice
          part={part}
          subject={editor.subject}
          message={editor.message}
          onMessage={props.onMessage}
        />
      )}
    </>
  )
}

function BytesPreview({ hex }: { hex: string }): VNode {
  const bytes = bytesOfHex(hex)
  if (bytes === undefined) return <p class="bad">Each byte needs two hex digits.</p>
  const start = new TextDecoder().decode(bytes.subarray(0, PREVIEW_BYTES))
  return (
    <p class="muted mono preview">
      {plural(bytes.length, 'byte')}, as text: <bdi>{withEscapes(start)}</bdi>
      {bytes.length > PREVIEW_BYTES && '…'}
    </p>
  )
}

/** Only for a Protobuf schema with several messages. Send reports a subject that cannot be read. */
function MessageChoice(props: {
  part: Part
  subject: string
  message: string | undefined
  onMessage: (chosen: { subject: string; message: string }) => void
}): VNode | null {
  const { part, subject } = props
  const path = withQuery('/v1/console/subject-messages', { subject })
  const { data: names = [] } = usePolled<string[]>(path, Infinity)
  const message = props.message ?? names[0] ?? ''
  const choices = [...new Set([...names, message])]
  if (choices.length < 2) return null
  return (
    <Field
      label={`Message of the ${part}`}
      choices={choices}
      value={message}
      onValue={(it) => props.onMessage({ subject, message: it })}
    />
  )
}

/** The label of new or plain text stays as it is when its subject is found, since the subject's own field shows that. */
function formOf(editor: Editor, isPlain: boolean): string {
  if (editor.form === 'format') return ` as ${editor.format}`
  if (editor.form === 'hex') return ' in hex'
  return editor.form === 'text' || (editor.form === 'subject' && isPlain) ? '' : ' as JSON'
}

function hasEmptyKey({ original }: RecordDraft): boolean {
  return original?.key === ''
}
