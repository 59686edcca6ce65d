import type { ErrorCode } from '@nodosum/kernel'

/** Carries the HTTP API over a control channel. The client polls, so a slow client holds up its own response only. */
export type TunnelRequest =
  /** Starts the member's admin service, so that it responds to its peers. */
  | { readonly do: 'start' }
  | {
      readonly do: 'open'
      readonly method: string
      /** With the query string. */
      readonly path: string
      readonly headers: Record<string, string>
      readonly body: string | null
    }
  | { readonly do: 'read' | 'cancel'; readonly id: number }

export type TunnelReply =
  | { readonly kind: 'opened'; readonly id: number }
  | { readonly kind: 'head'; readonly status: number; readonly headers: Record<string, string> }
  | { readonly kind: 'data'; readonly bytes: Uint8Array }
  | { readonly kind: 'pending' }
  | { readonly kind: 'end' }
  | { readonly kind: 'error'; readonly code: ErrorCode; readonly message: string }

/** A read that has nothing to return after this long gets the reply `pending`. */
export const pollMs = 2_000
