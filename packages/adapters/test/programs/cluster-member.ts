/** The child's side of `ProcessCluster`. */
import { once } from 'node:events'
import type { Server } from 'node:http'
import type { AddressInfo } from 'node:net'
import { closeOnSignals, createNode, type Node, type NodeOptions } from 'nodosum'

/** Functions that a test runs in the child with `member.call(name, ...args)`. */
export type Commands = Readonly<Record<string, (...args: never[]) => unknown>>

export interface CommandCall {
  readonly id: number
  readonly name: string
  readonly args: never[]
}

export function joinCluster(): Promise<Node> {
  // A test runner that is killed cannot stop its children.
  process.on('disconnect', () => process.exit(1))
  return createNode(JSON.parse(process.argv[2] ?? '{}') as NodeOptions)
}

/** Listens on loopback unless the server already does, drains on SIGTERM, and lets `start` resolve. */
export async function serve(node: Node, server: Server, commands: Commands = {}): Promise<void> {
  if (!server.listening) await once(server.listen(0, '127.0.0.1'), 'listening')
  closeOnSignals(node, { server })
  const all: Commands = {
    members: () => node.members(),
    checkedPorts: () => node.metrics().membership.checkedPorts,
    ...commands,
  }
  const run = async ({ name, args }: CommandCall): Promise<unknown> => {
    const command = all[name]
    if (command === undefined) throw new Error(`unknown command "${name}"`)
    return command(...args)
  }
  process.on('message', (call: CommandCall) => {
    run(call).then(
      (value) => process.send?.({ id: call.id, value }),
      (error: unknown) => process.send?.({ id: call.id, error: String(error) }),
    )
  })
  process.send?.({ id: 0, value: (server.address() as AddressInfo).port })
}
