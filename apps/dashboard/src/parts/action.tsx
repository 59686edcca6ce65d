import { useId, useLayoutEffect, useRef, useState } from 'preact/hooks'
import { Problem } from '../live/admin-api.ts'
import { isTyped } from './visible-text.ts'

/** What an action has achieved, and what it has not. */
export interface Outcome {
  readonly done?: string
  readonly failed?: string
}

/** An action that awaits its confirmation. */
export interface Proposal {
  readonly title: string
  readonly text: string
  readonly verb: string
  /** The name to type, for a deletion whose targets are not all on the page. */
  readonly name?: string | undefined
  readonly act: () => Promise<Outcome>
}

export type Action = ReturnType<typeof useAction>

/** Runs one action at a time. `panel` shows its confirmation, and then its outcome. */
export function useAction(isAllowed: boolean, onChange?: () => void) {
  const [step, setStep] = useState<Proposal | Outcome | 'busy'>({})
  const run = async (act: Proposal['act']): Promise<void> => {
    setStep('busy')
    setStep(await act().catch((error: Error) => ({ failed: failureText(error) })))
    onChange?.()
  }
  const propose = async (proposal: Proposal | Promise<Proposal | Outcome>): Promise<void> => {
    if (proposal instanceof Promise) setStep('busy')
    setStep(await Promise.resolve(proposal).catch((error: Error) => ({ failed: error.message })))
  }
  const withdraw = (): void => setStep((old) => (old !== 'busy' && 'act' in old ? {} : old))
  const isBusy = step === 'busy'
  const outcome = isBusy || 'act' in step ? {} : step
  const panel = (
    <>
      {isAllowed && !isBusy && 'act' in step && (
        <Confirmation
          key={step.title}
          proposal={step}
          onConfirm={() => void run(step.act)}
          onClose={() => setStep({})}
        />
      )}
      <div role="status">
        {isBusy && <p class="outcome soft">Working… Keep this page open.</p>}
        {(outcome.done || outcome.failed) && (
          <p class="outcome">
            {outcome.done} <span class="failed">{outcome.failed}</span>
          </p>
        )}
      </div>
    </>
  )
  const button = (label: string, onClick: () => unknown, isDisabled = false) =>
    isAllowed && (
      <button
        key={label}
        type="button"
        class="button"
        disabled={isBusy || isDisabled}
        onClick={onClick}
      >
        {label}
      </button>
    )
  return { run, propose, withdraw, panel, button, isBusy }
}

/** After a timeout or a lost connection, the node may have acted nevertheless. */
export function failureText(error: Error): string {
  if (error instanceof Problem && error.status < 500) return error.message
  return `${error.message.replace(/\.?$/, '.')} The change may have been applied, in full or in part.`
}

interface ConfirmationProps {
  readonly proposal: Proposal
  readonly onConfirm: () => void
  readonly onClose: () => void
}

function Confirmation({
  proposal: { title, text, verb, name = '' },
  onConfirm,
  onClose,
}: ConfirmationProps) {
  const [typed, setTyped] = useState('')
  const form = useRef<HTMLFormElement>(null)
  const id = useId()
  // The focus avoids the main button, so that a second Enter confirms nothing.
  useLayoutEffect(
    () => form.current?.querySelector<HTMLElement>('input, [type=button]')?.focus(),
    [],
  )
  const submit = (event: Event): void => {
    event.preventDefault()
    onConfirm()
  }
  return (
    <form
      class="confirmation"
      ref={form}
      aria-label={title}
      aria-describedby={id}
      onSubmit={submit}
    >
      <b>{title}</b>
      <p id={id}>{text}</p>
      {name !== '' && (
        <p>
          To confirm, type <b>{name}</b>.
        </p>
      )}
      <div class="buttons">
        {name !== '' && (
          <input
            aria-label={`Type ${name} to confirm`}
            autocomplete="off"
            autocapitalize="off"
            spellcheck={false}
            value={typed}
            onInput={({ currentTarget }) => setTyped(currentTarget.value)}
          />
        )}
        <button type="submit" class="button main" disabled={!isTyped(name, typed)}>
          {verb}
        </button>
        <button type="button" class="button" onClick={onClose}>
          Back
        </button>
      </div>
    </form>
  )
}
