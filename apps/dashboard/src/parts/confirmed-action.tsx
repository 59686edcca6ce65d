import { useId, useState } from 'preact/hooks'
import { isTyped } from './visible-text.ts'

interface ConfirmedActionProps {
  /** The confirmation text to type: the name of a node or an application. */
  readonly name: string
  /** The name of the action, such as `Drain`. */
  readonly verb: string
  readonly title: string
  /** Explains the effect of the action. */
  readonly text: string
  /** The harm that the action would do now. */
  readonly warning?: string | undefined
  /** Shown once the request has succeeded. */
  readonly done?: string
  readonly act: () => Promise<unknown>
}

/** A destructive action that stays disabled until the user has typed the name in full. */
export function ConfirmedAction({
  name,
  verb,
  title,
  text,
  warning,
  done = 'Requested. The state above updates once it starts.',
  act,
}: ConfirmedActionProps) {
  const [typed, setTyped] = useState('')
  const [outcome, setOutcome] = useState<'' | 'asking' | 'done' | { readonly error: string }>('')
  const id = useId()
  const isReady = isTyped(name, typed) && outcome !== 'asking'
  const submit = async (event: Event): Promise<void> => {
    event.preventDefault()
    if (!isReady) return
    setOutcome('asking')
    try {
      await act()
      setTyped('')
      setOutcome('done')
    } catch (error) {
      setOutcome({ error: error instanceof Error ? error.message : String(error) })
    }
  }
  return (
    <div class="confirmed-action">
      <h3 id={`${id}-title`}>{title}</h3>
      <p id={`${id}-text`}>
        {warning !== undefined && <b class="failed">{warning} </b>}
        {text}
      </p>
      <p class="user-text">
        To confirm, type <b>{name}</b>.
      </p>
      <form onSubmit={(event) => void submit(event)} aria-labelledby={`${id}-title`}>
        <input
          aria-label={`Type ${name} to confirm: ${title}`}
          aria-describedby={`${id}-text`}
          placeholder={`Type ${name}`}
          autocomplete="off"
          spellcheck={false}
          value={typed}
          onInput={({ currentTarget }) => setTyped(currentTarget.value)}
        />
        <button type="submit" class="button main" disabled={!isReady}>
          {verb}
        </button>
      </form>
      <p role="status" class={typeof outcome === 'object' ? 'failed' : 'soft'}>
        {typeof outcome === 'object'
          ? outcome.error
          : { '': '', asking: 'Sending…', done }[outcome]}
      </p>
    </div>
  )
}
