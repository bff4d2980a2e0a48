// The parts that all pages are made of.

import type { Page } from '@actorlog/console'
import type { ComponentChildren, VNode } from 'preact'
import { useId, useState } from 'preact/hooks'
import { settingDuration } from '../src/printed-values.ts'
import type { ApiError } from './api.ts'
import { count } from './format.ts'
import type { Polled } from './polling.ts'
import { TypedInput, type TypedKind } from './typed-input.tsx'

type Children = { children?: ComponentChildren }
export type Tone = 'good' | 'warn' | 'bad' | 'info' | 'muted' | 'plain'

export function Heading({ title, children }: { title: ComponentChildren } & Children): VNode {
  return (
    <div class="heading">
      <h1>{title}</h1>
      <div class="tools">{children}</div>
    </div>
  )
}

export function Card(
  props: { title?: ComponentChildren; tools?: ComponentChildren } & Children,
): VNode {
  return (
    <section class="card">
      {props.title !== undefined && (
        <div class="card-title">
          <h2>{props.title}</h2>
          <div class="tools">{props.tools}</div>
        </div>
      )}
      {props.children}
    </section>
  )
}

export function Badge({ tone, children }: { tone: Tone } & Children): VNode {
  return <span class={`badge ${tone}`}>{children}</span>
}

export function Stats({ items }: { items: readonly (readonly [string, string, Tone?])[] }): VNode {
  return (
    <dl class="stats">
      {items.map(([label, value, tone]) => (
        <div key={label}>
          <dt>{label}</dt>
          <dd class={tone}>{value}</dd>
        </div>
      ))}
    </dl>
  )
}

/** A setting's value, and a duration also in words. */
export function SettingValue({ name, value }: { name: string; value: string | null }): VNode {
  const words = settingDuration(name, value)
  return (
    <>
      {value}
      {words && <span class="muted"> ({words})</span>}
    </>
  )
}

export function Empty({ title, children }: { title: string } & Children): VNode {
  return (
    <div class="empty">
      <strong>{title}</strong>
      {children}
    </div>
  )
}

export function problemText({ message, hint }: ApiError): string {
  return hint ? `${message} (${hint})` : message
}

export function Problem({ error, isStale }: { error: ApiError; isStale?: boolean }): VNode {
  return (
    <p class="notice bad" role="alert">
      {problemText(error)}
      {isStale && ' · Showing the last known state.'}
    </p>
  )
}

/** Shows the data, or that it is loading, or why it is missing or old. */
export function Loaded<Data>(props: {
  of: Polled<Data>
  children: (data: Data) => ComponentChildren
}): VNode {
  const { data, error } = props.of
  const unavailable = data instanceof Object && 'unavailable' in data && String(data.unavailable)
  // A lost connection is reported once, above the page.
  const isReported = error?.status === 0 && data !== undefined
  return (
    <>
      {error && !isReported && <Problem error={error} isStale={data !== undefined} />}
      {unavailable && (
        <p class="notice warn" role="status">
          This is incomplete: {unavailable}.
        </p>
      )}
      {data !== undefined && props.children(data)}
      {data === undefined && !error && (
        <div class="empty loading" role="status">
          Loading…
        </div>
      )}
    </>
  )
}

/** A column whose title starts with `#` holds numbers. */
export function Table({ columns, children }: { columns: readonly string[] } & Children): VNode {
  return (
    <div class="scroll">
      <table>
        <thead>
          <tr>
            {columns.map((title) => (
              <th key={title} class={title.startsWith('#') ? 'number' : undefined}>
                {title.replace(/^#/, '')}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>{children}</tbody>
      </table>
    </div>
  )
}

export function Pager(props: {
  of: Omit<Page<unknown>, 'items'>
  page: number
  onPage: (page: number) => void
}): VNode | null {
  const { total, pageSize } = props.of
  if (total <= pageSize) return null
  const last = Math.ceil(total / pageSize) - 1
  const page = Math.min(props.page, last)
  const turn = (label: string, to: number): VNode => (
    <button
      type="button"
      disabled={to === page || to < 0 || to > last}
      onClick={() => props.onPage(to)}
    >
      {label}
    </button>
  )
  return (
    <div class="footer">
      <span>
        {count(page * pageSize + 1)}–{count(Math.min(total, (page + 1) * pageSize))} of{' '}
        {count(total)}
      </span>
      {turn('First', 0)}
      {turn('Previous', page - 1)}
      {turn('Next', page + 1)}
      {turn('Last', last)}
    </div>
  )
}

export function Search(props: {
  label: string
  value: string
  onValue: (value: string) => void
}): VNode {
  return (
    <input
      type="search"
      aria-label={props.label}
      placeholder={props.label}
      value={props.value}
      onInput={(event) => props.onValue(event.currentTarget.value)}
    />
  )
}

export function Check(props: {
  label: string
  value: boolean
  onValue: (value: boolean) => void
}): VNode {
  return (
    <label class="check">
      <input
        type="checkbox"
        checked={props.value}
        onChange={(event) => props.onValue(event.currentTarget.checked)}
      />
      {props.label}
    </label>
  )
}

interface FieldProps {
  label: string
  value: string
  onValue: (value: string) => void
  kind?: TypedKind | 'lines'
  choices?: readonly string[]
  suggestions?: readonly string[]
  placeholder?: string
  required?: boolean
}

export function Field({
  label,
  onValue,
  kind,
  choices,
  suggestions,
  placeholder,
  ...rest
}: FieldProps): VNode {
  const id = useId()
  const common = {
    ...rest,
    id,
    onInput: (event: { currentTarget: { value: string } }) => onValue(event.currentTarget.value),
  }
  const control = (): VNode => {
    if (choices)
      return (
        <select {...common}>
          {choices.map((it) => (
            <option key={it}>{it}</option>
          ))}
        </select>
      )
    if (kind === 'lines')
      return <textarea {...common} placeholder={placeholder} rows={3} spellcheck={false} />
    if (kind !== undefined) return <TypedInput {...rest} {...{ id, kind, placeholder, onValue }} />
    return (
      <input
        {...common}
        placeholder={placeholder}
        list={`${id}-list`}
        autocomplete="off"
        spellcheck={false}
      />
    )
  }
  return (
    <div class="field">
      <label for={id}>{label}</label>
      {control()}
      {suggestions && (
        <datalist id={`${id}-list`}>
          {suggestions.map((it) => (
            <option key={it} value={it} />
          ))}
        </datalist>
      )}
    </div>
  )
}

/** The values of a form, and the props of the Field for each. */
export function useFields<Name extends string>(
  initial: Record<Name, string>,
): [Record<Name, string>, (name: Name) => Pick<FieldProps, 'value' | 'onValue'>] {
  const [values, setValues] = useState(initial)
  return [
    values,
    (name) => ({
      value: values[name],
      onValue: (value) => setValues((old) => ({ ...old, [name]: value })),
    }),
  ]
}

export function Command({ text }: { text: string }): VNode {
  const [copied, setCopied] = useState<string>()
  const [uncopied, setUncopied] = useState<string>()
  const copy = async (): Promise<void> => {
    try {
      await navigator.clipboard.writeText(text)
      setCopied(text)
    } catch {
      // A page that comes from another machine without TLS has no clipboard.
      setUncopied(text)
    }
  }
  return (
    <div class="command">
      <code>
        {text
          .split(/((?<= )--?[a-z-]+)/)
          .map((part, at) => (at % 2 === 0 ? part : <span key={at}>{part}</span>))}
      </code>
      <button type="button" class="quiet" onClick={copy}>
        {copied === text ? 'Copied' : uncopied === text ? 'Copy it by hand' : 'Copy'}
      </button>
    </div>
  )
}
