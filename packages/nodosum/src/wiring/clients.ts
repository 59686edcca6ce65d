import { isVacant } from '@nodosum/discovery/internal'
import { type BootId, type NodeId, NodosumError } from '@nodosum/kernel'
import type { NodeRegistry } from '@nodosum/kernel/internal'
import type { MembershipService } from '@nodosum/membership'
import {
  ClientMembership,
  decodeAnswer,
  encodeQuestion,
  serveMemberList,
} from '@nodosum/membership/internal'
import { membersApplication } from '../base/internal-applications.ts'
import type { Base } from './base.ts'
import type { Messaging } from './messaging.ts'
import type { Network } from './system-network.ts'

/** Lets a member serve its list of members, or a client read one. */
export function connectClients(
  { config, nodeId, bootId }: Base,
  network: Network,
  membership: MembershipService,
  { messaging, directory }: Messaging,
  registry: NodeRegistry | undefined,
): void {
  const channel = messaging.application(membersApplication)
  if (!(membership instanceof ClientMembership)) return serveMemberList(channel, membership)
  directory.client = membership
  const question = encodeQuestion({ port: 0, client: { nodeId, bootId, tags: config.tags } })
  membership.useClientRoutes({
    channel,
    isVacant:
      registry === undefined
        ? null
        : (signal) =>
            isVacant(
              registry,
              // A signal per probe, because many listeners on one cause a warning.
              async (address) =>
                (await network.checkPort(address, AbortSignal.any([signal]))) === 'refused',
            ),
    greet: async (address, signal) => {
      const bytes = await network.ask(address, question, signal)
      const answer = bytes ? decodeAnswer(bytes) : null
      if (answer?.clientRefusal === undefined) {
        const message = `${answer?.nodeId ?? address.host} does not answer clients; run a supported release of Nodosum on the servers`
        throw new NodosumError('ERR_NODOSUM_VERSION_INCOMPATIBLE', message)
      }
      if (answer.clientRefusal !== null)
        throw new NodosumError(answer.clientRefusal.code, answer.clientRefusal.message)
      return { nodeId: answer.nodeId as NodeId, bootId: answer.bootId as BootId }
    },
  })
}
