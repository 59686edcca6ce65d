import type { Random } from '@nodosum/kernel'
import type { PacketAddress } from '../core/effects.ts'
import { isDown, type Member } from '../core/member.ts'

/** Maximum number of addresses contacted per round, even if discovery returns more. */
const joinSampleMax = 3

/**
 * Picks a few random addresses to send join requests to, excluding known members. This keeps nodes that start
 * together from all contacting every member of a large cluster. Each round picks a new sample.
 */
export function joinSample(
  addresses: readonly PacketAddress[],
  members: readonly Member[],
  random: Pick<Random, 'shuffle'>,
): readonly PacketAddress[] {
  const present = members.filter(({ state }) => !isDown(state))
  const known = new Set(
    present.flatMap((member) => member.addresses.map(({ host, udpPort }) => `${host} ${udpPort}`)),
  )
  const strangers = addresses.filter(({ host, port }) => !known.has(`${host} ${port}`))
  return random.shuffle(strangers).slice(0, joinSampleMax)
}
