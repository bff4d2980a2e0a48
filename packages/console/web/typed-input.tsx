// An input for a number, a duration or a time, which takes each in the form in which the pages print it.

import type { VNode } from 'preact'
import { useLayoutEffect, useRef, useState } from 'preact/hooks'
import {
  DURATION_ADVICE,
  typedCount,
  typedDuration,
  typedInteger,
  typedTime,
} from '../src/typed-values.ts'
import { time } from './format.ts'

const KINDS = {
  number: [typedCount, 'Enter a whole number, such as 9641 or 9,641.'],
  signed: [typedInteger, 'Enter a whole number, such as 9,641 or -3.'],
  duration: [typedDuration, DURATION_ADVICE],
  time: [typedTime, 'Enter a time, such as 14:05, 14:05:09.250 or 2026-12-24 14:05.'],
} as const

export type TypedKind = keyof typeof KINDS

/**
 * `value` is what a request takes: digits, or a time in ISO 8601. It is empty while the text is not valid, and the
 * form is then not sent.
 */
export function TypedInput(props: {
  id: string
  kind: TypedKind
  value: string
  onValue: (value: string) => void
  placeholder?: string
  required?: boolean
}): VNode {
  const { kind, value, onValue, ...rest } = props
  const [read, advice] = KINDS[kind]
  const [typed, setTyped] = useState<{ text: string; value: string }>()
  const printed = kind === 'time' && value !== '' ? time(Date.parse(value)) : value
  const text = typed?.value === value ? typed.text : printed
  const isValid = text.trim() === '' ? !rest.required : read(text) !== undefined
  const input = useRef<HTMLInputElement>(null)
  useLayoutEffect(() => input.current?.setCustomValidity(isValid ? '' : advice), [isValid, advice])
  const take = (text: string): void => {
    const next = { text, value: read(text) ?? '' }
    setTyped(next)
    onValue(next.value)
  }
  const field = (
    <input
      {...rest}
      ref={input}
      value={text}
      inputMode={kind === 'number' ? 'numeric' : undefined}
      autocomplete="off"
      aria-invalid={!isValid && text !== ''}
      onInput={(event) => take(event.currentTarget.value)}
    />
  )
  if (kind !== 'time') return field
  return (
    <span class="time-input">
      {field}
      <Calendar onPick={take} />
    </span>
  )
}

/** The browser's own picker. Its input takes no pasted text, so it stays out of sight. */
function Calendar({ onPick }: { onPick: (text: string) => void }): VNode {
  const picker = useRef<HTMLInputElement>(null)
  return (
    <>
      <input
        ref={picker}
        type="datetime-local"
        tabIndex={-1}
        aria-hidden="true"
        onInput={(event) => onPick(event.currentTarget.value.replace('T', ' '))}
      />
      <button type="button" class="quiet" onClick={() => picker.current?.showPicker()}>
        Pick
      </button>
    </>
  )
}
