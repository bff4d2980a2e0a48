// Buttons and dialogs that change the cluster. Each shows the command that does the same, and ends in a visible result.

import { type ComponentChildren, createContext, type VNode } from 'preact'
import { useContext, useLayoutEffect, useRef, useState } from 'preact/hooks'
import { ApiError, apiErrorOf, UnknownOutcome } from './api.ts'
import { Command, Problem, problemText } from './parts.tsx'
import { refreshAll } from './polling.ts'
import { clearResults, showResult } from './results.tsx'

/** Resolves with what it has done, or what that waits for. */
type Run = () => Promise<string | VNode>

interface ActionProps {
  label: string
  /** Or a sentence, where no command does the same. */
  command: string | VNode
  run: Run
  isDangerous?: boolean
  children?: ComponentChildren
}

/** `error` is for the form to show. Without a form, or once that has gone, the error is among the results. */
function useAction(name: string, run: Run, onDone?: () => void) {
  const [state, setState] = useState<{ isBusy?: boolean; error?: ApiError }>({})
  const form = useRef<HTMLFormElement>(null)
  const submit = async (event: Event): Promise<void> => {
    event.preventDefault()
    if (state.isBusy) return
    setState({ isBusy: true })
    clearResults()
    try {
      showResult('info', await run())
      setState({})
      onDone?.()
    } catch (cause) {
      const isUnknown = cause instanceof UnknownOutcome
      const error = isUnknown ? calledUnknown(cause) : apiErrorOf(cause)
      setState(form.current ? { error } : {})
      if (!form.current)
        showResult('bad', `${name}${isUnknown ? '' : ' has failed'}: ${problemText(error)}`)
    }
    refreshAll()
  }
  return { ...state, form, submit }
}

function calledUnknown({ status, message, hint }: ApiError): ApiError {
  const text = `The outcome is unknown, so check whether this has taken effect before you repeat it. ${message}`
  return new ApiError(status, text, hint)
}

/**
 * The answer to a double click's first click may come before the second. That click would then act again, or on a button
 * that has taken the place of the first.
 */
function ignoreSecondClick(event: MouseEvent): void {
  if (event.detail > 1) event.preventDefault()
}

function shown(command: string | VNode): VNode {
  return typeof command === 'string' ? <Command text={command} /> : command
}

/** Acts on one click. Its row may go at any time, so its error is among the results. */
export function Action({ label, command, run, isDangerous, children }: ActionProps): VNode {
  const { isBusy, submit } = useAction(label, run)
  return (
    <form class="action" onSubmit={submit}>
      <div class="row">
        {children}
        <button
          type="submit"
          class={isDangerous ? 'danger' : undefined}
          aria-busy={isBusy}
          onClick={ignoreSecondClick}
        >
          {label}
        </button>
      </div>
      {shown(command)}
    </form>
  )
}

/** As `Action`, where the page shows the command already. */
export function ActionButton(props: { label: string; run: Run; isDisabled?: boolean }): VNode {
  const { isBusy, submit } = useAction(props.label, props.run)
  return (
    <form onSubmit={submit}>
      <button
        type="submit"
        disabled={props.isDisabled}
        aria-busy={isBusy}
        onClick={ignoreSecondClick}
      >
        {props.label}
      </button>
    </form>
  )
}

/** Asks for values or a confirmation first. With `needsClick`, Enter in a field does not send the form. */
export function ActionDialog(
  props: ActionProps & {
    title: string
    isDisabled?: boolean
    needsClick?: boolean
    onClose: () => void
  },
): VNode {
  const dialog = useRef<HTMLDialogElement>(null)
  const close = (): void => dialog.current?.close()
  const { isBusy, error, form, submit } = useAction(
    props.title.replace(/\?$/, ''),
    props.run,
    close,
  )
  useLayoutEffect(() => dialog.current?.showModal(), [])
  // Enter sends the form from any field, and the error stands at the end of a dialog that may scroll.
  useLayoutEffect(() => {
    if (error) dialog.current?.scrollTo({ top: dialog.current.scrollHeight })
  }, [error])
  const onKeyDown = (event: KeyboardEvent): void => {
    const isInField =
      event.target instanceof HTMLInputElement || event.target instanceof HTMLSelectElement
    if (props.needsClick && event.key === 'Enter' && isInField) event.preventDefault()
  }
  return (
    <dialog ref={dialog} onClose={props.onClose} aria-label={props.title}>
      <form ref={form} onSubmit={submit} onKeyDown={onKeyDown}>
        <h2>{props.title}</h2>
        {props.children}
        {shown(props.command)}
        {error && <Problem error={error} />}
        <div class="tools">
          {isBusy && (
            <span class="muted grow">Waiting for the cluster. Closing does not take it back.</span>
          )}
          <button type="button" onClick={close}>
            {isBusy ? 'Close' : 'Cancel'}
          </button>
          <button
            type="submit"
            class={props.isDangerous ? 'danger' : 'primary'}
            aria-busy={isBusy}
            disabled={props.isDisabled}
            onClick={ignoreSecondClick}
          >
            {props.label}
          </button>
        </div>
      </form>
    </dialog>
  )
}

const ShowDialog = createContext<(dialog: VNode | undefined) => void>(() => {})

/** Holds the dialog of an `Opener` among its children, so that the dialog stays when a poll removes the opener's row. */
export function Dialogs({ children }: { children: ComponentChildren }): VNode {
  const [dialog, showDialog] = useState<VNode>()
  return (
    <ShowDialog.Provider value={showDialog}>
      {children}
      {dialog}
    </ShowDialog.Provider>
  )
}

/** A button that opens a dialog. */
export function Opener(props: {
  label: string
  class?: string
  dialog: (onClose: () => void) => VNode
}): VNode {
  const showDialog = useContext(ShowDialog)
  const isOpen = useRef(false)
  const close = (): void => {
    isOpen.current = false
    showDialog(undefined)
  }
  const open = (): void => {
    isOpen.current = true
    showDialog(props.dialog(close))
  }
  // The dialog follows the page's data for as long as its opener exists.
  useLayoutEffect(() => {
    if (isOpen.current) open()
  })
  return (
    <button type="button" class={props.class} onClick={open}>
      {props.label}
    </button>
  )
}
