// The editor of a record's key or value, and the choice of its subject.

import type { VNode } from 'preact'
import { useId, useState } from 'preact/hooks'
import { afterInput, type EditedText, editedTextOf, exactText } from '../../src/edited-text.ts'
import { type Editor, editorOf, type Part, type RecordDraft } from '../../src/record-draft.ts'
import { Field } from '../parts.tsx'

export function PartEditor(props: {
  part: Part
  draft: RecordDraft
  /** Undefined: no registry is known. */
  suggestions: readonly string[] | undefined
  onText: (text: string) => void
  onSubject: (subject: string) => void
}): VNode {
  const { part, draft, suggestions } = props
  const id = useId()
  const editor = editorOf(draft, part)
  const isNew = (draft.original?.[part] ?? null) === null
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
          {formOf(editor, isNew)}
        </label>
        {part === 'value' || original.lineEnds.length > 0 ? (
          <textarea {...control} rows={3} />
        ) : (
          <input {...control} autocomplete="off" placeholder={hasEmptyKey(draft) ? '' : 'none'} />
        )}
      </div>
      {(hasSubject || (isNew && suggestions)) && (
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
    </>
  )
}

/** The label of a new part stays as it is when its subject is found, since the subject's own field shows that. */
function formOf(editor: Editor, isNew: boolean): string {
  if (editor.form === 'format') return ` as ${editor.format}`
  if (editor.form === 'base64') return ' in base64'
  return editor.form === 'text' || (editor.form === 'subject' && isNew) ? '' : ' as JSON'
}

function hasEmptyKey({ original }: RecordDraft): boolean {
  return original?.key === ''
}
