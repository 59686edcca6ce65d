import { type Command, Option } from 'commander'
import type { Capacity, Load } from '../capacity/capacity.ts'
import { bytes, integerIn, numberIn, percent } from '../format.ts'
import { joinLines, paint, show, table } from '../output.ts'

interface Flags {
  readonly nodes?: number
  readonly requests: number
  readonly messages: number
  readonly bytes: number
  readonly handlerMs: number
  readonly transport: Load['transport']
  readonly json?: boolean
}

export function capacity(program: Command): void {
  program
    .command('capacity')
    .description('Estimate the resources and the number of processes that a load needs.')
    .option(
      '-n, --nodes <count>',
      'number of processes (default: as many as the load needs)',
      integerIn(2, 100_000),
    )
    .option('--requests <number>', 'requests per second, cluster-wide', numberIn(0, 1e12), 0)
    .option('--messages <number>', 'messages per second, cluster-wide', numberIn(0, 1e12), 0)
    .option(
      '--bytes <number>',
      'size of each request, reply and message, in bytes',
      numberIn(0, 1e12),
      512,
    )
    .option('--handler-ms <number>', 'CPU time of your handler per call', numberIn(0, 1e12), 0)
    .addOption(new Option('--transport <name>').choices(['quic', 'h2']).default('quic'))
    .option('--json', 'output as JSON')
    .addHelpText('after', help)
    .action(async (flags: Flags) => {
      const { capacityOf } = await import('../capacity/capacity.ts')
      const { requests: requestsPerS, messages: messagesPerS, ...rest } = flags
      const load = { requestsPerS, messagesPerS, ...rest }
      show(flags, capacityOf(load, flags.nodes), (found) => render(found, load))
    })
}

const help = `
The estimates are based on measurements on two server cores. They exclude your own application,
and describe a cluster without the option hubs.

Example:
  nodosum capacity --nodes 50 --requests 2000 --messages 10000 --bytes 512 --handler-ms 0.5`

function render({ nodes, profile, nodesForLoad, eachNode, limits }: Capacity, load: Load): string {
  const { connections, memoryMiB, buffersMiB, busy, bytesPerS } = eachNode
  const [first] = limits
  const rows = [
    ['connections', String(connections), reasonOf(connections, nodes - 1)],
    [
      'memory',
      `${Math.round(memoryMiB)} MiB`,
      `Node.js, Nodosum and connections; up to ${Math.round(buffersMiB)} MiB more when peers are slow`,
    ],
    ['CPU', percent(busy), 'of one core: membership, messaging and your handlers'],
    ['network', `${bytes(Math.round(bytesPerS))}/s`, 'in each direction, including headers'],
  ]
  const enough =
    nodesForLoad === null
      ? 'This load is too high for a cluster of any size.'
      : `The load needs ${nodesForLoad} processes, including one spare.`
  return joinLines([
    `${nodes} processes over ${load.transport}, profile: '${profile}'`,
    '',
    table(['PER PROCESS', 'NEEDS', 'FOR'], rows),
    '',
    enough,
    ...(first === undefined ? [] : [firstLimit(first)]),
  ])
}

function reasonOf(connections: number, others: number): string {
  return connections === others
    ? 'one to every other process'
    : `direct connections; the rest of the ${others} peers are reached through relays`
}

function firstLimit({ what, used, remedy }: Capacity['limits'][number]): string {
  const text = `Closest limit: ${what}, ${percent(used)} used.`
  return used > 1 ? paint('red', `${text} The load exceeds it: ${remedy}.`) : text
}
