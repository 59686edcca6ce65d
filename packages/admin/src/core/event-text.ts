import type { LogFields } from '@nodosum/kernel'

/** Timeline texts of routine events. For a null entry, the event's log message is shown. */
const texts: Readonly<Record<string, ((peer: string) => string) | null>> = {
  'admin.action': null,
  'admin.call': null,
  'admin.drain': null,
  'admin.undrain': null,
  'certificate.reloaded': null,
  'config.changed': null,
  'gossip_key.installed': null,
  'gossip_key.removed': null,
  'gossip_key.used': null,
  'gossip_keys.changed': null,
  'member.alive': (peer) => `${peer} responds and accepts work`,
  'member.draining': (peer) => `${peer} is draining`,
  'member.failed': (peer) => `${peer} declared failed`,
  'member.gone': (peer) => `the failed process of ${peer} counts as ended`,
  'member.joined': (peer) => `${peer} joined`,
  'member.left': (peer) => `${peer} left`,
  'member.restarted': (peer) => `${peer} restarted`,
  'member.suspect': (peer) => `${peer} is suspect: not responding`,
  'message.replay_skipped': null,
  'message.replayed': null,
}

/** Events that a node failure also triggers. The timeline shows only the failure itself. */
const followOnEvents = /^(connection|session|dial)\./

interface LoggedEvent {
  readonly event: string
  readonly level: string
  readonly peer: string | null
  readonly message: string
  /** Whether the node that logged it has only just started. */
  readonly isStarting: boolean
}

/**
 * Returns the timeline text of an event, or null to omit it. Warnings and errors are included unless they are
 * only a consequence of a member going down.
 */
export function eventText({ event, level, peer, message, isStarting }: LoggedEvent): string | null {
  // To a new node, every member seems to have just joined.
  if (event === 'member.joined' && isStarting) return `${peer} is a member`
  const text = texts[event]
  if (text === undefined && (level === 'info' || followOnEvents.test(event))) return null
  return text == null || peer === null ? message : text(peer)
}

/** Names the method and the error of a `handler.failed` event. */
export function handlerFailureText(
  nodeId: string,
  { application, method, err }: LogFields,
): string {
  const what =
    typeof method === 'string' ? `${application}/${method}` : `a handler of ${application}`
  return `${what} failed on ${nodeId}: ${nameError(err)}`
}

/** Omits the message: it often quotes the payload, and events need only the `read` scope. */
function nameError(error: unknown): string {
  try {
    const { name, code, constructor: type } = error as Error & { readonly code?: unknown }
    const words = [name === 'Error' ? type.name : name, String(code ?? '')]
    return words.filter((word) => /^[\w.-]{1,64}$/.test(word)).join(' ') || 'Error'
  } catch {
    // An error class can have getters that throw.
    return 'Error'
  }
}
