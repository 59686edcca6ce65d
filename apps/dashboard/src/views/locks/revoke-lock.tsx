import { useEffect, useRef, useState } from 'preact/hooks'
import { call } from '../../live/admin-api.ts'
import { type Lock, lockTitle } from '../../summaries/locks.ts'

interface RevokeLockProps {
  /** The lock as it was when the operator chose it, so that a later holder keeps its lease. */
  readonly lock: Lock
  readonly onRevoked: () => void
  readonly onClose: () => void
}

type Step = 'asking' | 'sending' | 'done' | { readonly error: string }

/** Confirms a revocation and reports its outcome. It is a dialog, because the lock's row may disappear. */
export function RevokeLock({ lock, onRevoked, onClose }: RevokeLockProps) {
  const [step, setStep] = useState<Step>('asking')
  const dialog = useRef<HTMLDialogElement>(null)
  useEffect(() => dialog.current?.showModal(), [])
  const { name, holder } = lock
  const revoke = async (): Promise<void> => {
    setStep('sending')
    try {
      await call('POST', 'cluster/locks/revoke', {
        name,
        holder: holder?.node,
        token: holder?.token ?? undefined,
      })
      setStep('done')
      onRevoked()
    } catch (error) {
      setStep({ error: (error as Error).message })
    }
  }
  const texts = { asking: '', sending: 'Sending…', done: 'The lock was revoked.' }
  return (
    <dialog ref={dialog} class="revoke-lock" aria-labelledby="revoke-title" onClose={onClose}>
      <h2 id="revoke-title">Revoke {lockTitle(lock)}?</h2>
      <p>
        The signal of its holder, <b>{holder?.node}</b>, aborts. The lock passes on when the holder
        releases it or its lease expires. A holder that ignores its signal may then run beside the
        next one.
      </p>
      <p role="status" class={typeof step === 'object' ? 'failed' : undefined}>
        <b>{typeof step === 'object' ? step.error : texts[step]}</b>
      </p>
      <div>
        <button type="button" class="button" onClick={() => dialog.current?.close()}>
          {step === 'asking' ? 'Keep' : 'Close'}
        </button>
        {step === 'asking' && (
          <button type="button" class="button main" onClick={() => void revoke()}>
            Revoke the lock
          </button>
        )}
      </div>
    </dialog>
  )
}
