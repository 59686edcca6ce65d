import { type HostPort, isNodosumError, type Random } from '@nodosum/kernel'

/** Attempts to find a port that is free for both UDP and TCP, when the option is 0. */
const portTriesMax = 32

/**
 * The system picks the first ports, and the rest are random ones from IANA's dynamic range. Windows hands out UDP ports
 * in ascending order, and Hyper-V reserves blocks of 100 or more for TCP alone.
 */
const systemPortTries = 4
const dynamicPorts = [49_152, 65_535] as const

/** Calls `bind`, and for port 0 repeats it if it fails: the port that the system picks for UDP may be taken for TCP. */
export async function atFreePort<Bound>(
  listen: HostPort,
  random: Random,
  bind: (address: HostPort) => Promise<Bound>,
): Promise<Bound> {
  let firstError: unknown
  for (let tries = 1; ; tries++) {
    const port = tries <= systemPortTries ? listen.port : random.integer(...dynamicPorts)
    try {
      return await bind({ ...listen, port })
    } catch (error) {
      const isTaken = isNodosumError(error, 'ERR_NODOSUM_LISTEN_FAILED')
      if (!isTaken || listen.port !== 0) throw error
      // If the address is at fault, a random port in the message would mislead.
      firstError ??= error
      if (tries === portTriesMax) throw firstError
    }
  }
}
