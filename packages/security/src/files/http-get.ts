import type { IncomingMessage } from 'node:http'
import { withoutTracing } from '@nodosum/kernel/node/internal'

/** The TLS errors that mean that no CA of the system has issued the server's certificate. */
const unknownIssuerCodes: ReadonlySet<string> = new Set([
  'UNABLE_TO_VERIFY_LEAF_SIGNATURE',
  'UNABLE_TO_GET_ISSUER_CERT',
  'UNABLE_TO_GET_ISSUER_CERT_LOCALLY',
  'SELF_SIGNED_CERT_IN_CHAIN',
  'DEPTH_ZERO_SELF_SIGNED_CERT',
])

interface GetOptions {
  readonly headers: Readonly<Record<string, string>>
  readonly signal: AbortSignal
  /** The CAs to trust in addition to those of the system, as PEM. */
  readonly ca: string
}

export interface GetResponse {
  readonly status: number
  readonly headers: Pick<Headers, 'get'>
  readonly body: AsyncIterable<Uint8Array> | null
  /** Releases the connection without reading the body. */
  discard(): void
}

/** Sends one GET request, and follows no redirect. @throws if no response arrives */
export async function httpGet(url: URL, options: GetOptions): Promise<GetResponse> {
  try {
    // `fetch` comes first because it honours the application's proxy settings, but it cannot be given a CA.
    return await withoutTracing(() => getWithFetch(url, options)).catch((error: Error) => {
      if (!unknownIssuerCodes.has(reasonOf(error))) throw error
      return withoutTracing(() => getWithCa(url, options))
    })
  } catch (error) {
    throw new Error(`the request failed: ${reasonOf(error as Error)}`)
  }
}

async function getWithFetch(url: URL, { headers, signal }: GetOptions): Promise<GetResponse> {
  const response = await fetch(url, { headers, signal, redirect: 'manual' })
  const { status, body } = response
  const discard = (): void => void response.body?.cancel().catch(() => undefined)
  return { status, headers: response.headers, body, discard }
}

async function getWithCa(url: URL, options: GetOptions): Promise<GetResponse> {
  const { get } = await import('node:https')
  // cert-manager's `ca.crt` may hold an intermediate without its root.
  const trusting = { ...options, allowPartialTrustChain: true }
  const response = await new Promise<IncomingMessage>((resolve, reject) => {
    get(url, trusting, resolve).on('error', reject)
  })
  return {
    status: response.statusCode ?? 0,
    headers: { get: (name) => response.headers[name]?.toString() ?? null },
    body: response,
    discard: () => void response.destroy(),
  }
}

function reasonOf(error: Error): string {
  const { code, message } = (error.cause ?? error) as NodeJS.ErrnoException
  return typeof code === 'string' ? code : message
}
