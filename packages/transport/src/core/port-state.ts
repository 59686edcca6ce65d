import type { HostPort } from '@nodosum/kernel'

/**
 * Progress of a TCP probe. `accepted`: the host has accepted it. `answered`: the process has closed it.
 * `failed`: it was refused or reset.
 */
export type PortState = 'accepted' | 'answered' | 'failed'

/** Starts a TCP probe and returns a function that cancels it. Must not call `onChange` synchronously. */
export type WatchPort = (address: HostPort, onChange: (state: PortState) => void) => () => void
