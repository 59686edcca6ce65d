import { useState } from 'preact/hooks'
import type { Session } from '../live/admin-api.ts'

interface FooterProps {
  readonly session: Session | null
  /** The number of sections with a keyboard shortcut. */
  readonly sections: number
  readonly hasKeys: boolean
  readonly onKeys: () => void
  readonly onSignIn: () => void
  readonly onSignOut: () => Promise<void>
}

export function Footer({ session, sections, hasKeys, onKeys, onSignIn, onSignOut }: FooterProps) {
  const mayOperate = session?.scopes.includes('operate') === true
  const lacksScope = !mayOperate || !session.scopes.includes('payloads')
  const [failure, setFailure] = useState<string | null>(null)
  const signOut = (): void => {
    setFailure(null)
    onSignOut().catch((error: Error) => setFailure(error.message))
  }
  return (
    <footer>
      {hasKeys && (
        <>
          <span>
            <kbd>/</kbd> find a node
          </span>
          <span>
            <kbd>1</kbd> to <kbd>{sections}</kbd> sections
          </span>
          <span>
            <kbd>m</kbd> methods, <kbd>j</kbd> jobs, <kbd>s</kbd> schedules, <kbd>l</kbd> locks
          </span>
          <span>
            <kbd>t</kbd> light or dark
          </span>
        </>
      )}
      <span>
        <kbd>Esc</kbd> close
      </span>
      <button type="button" class="link" aria-pressed={hasKeys} onClick={onKeys}>
        Keyboard shortcuts are {hasKeys ? 'on' : 'off'}
      </button>
      <span>
        JSON API: <a href="api/v1/cluster">api/v1</a>
      </span>
      <span>
        <a href="licences.txt">Licences</a>
      </span>
      {session?.user !== undefined && (
        <span>{`Signed in as ${session.user} (${session.scopes.join(', ')})`}</span>
      )}
      {lacksScope && session?.acceptsToken !== false && (
        <button type="button" class="link" onClick={onSignIn}>
          {mayOperate ? 'Sign in to see payloads' : 'Sign in to drain nodes'}
        </button>
      )}
      {session?.isSignedIn === true && (
        <button type="button" class="link" onClick={signOut}>
          Sign out
        </button>
      )}
      {failure !== null && session?.isSignedIn === true && (
        <span class="failed" role="alert">
          The sign-out failed, so your session may still be valid. Try again. {failure}
        </span>
      )}
    </footer>
  )
}
