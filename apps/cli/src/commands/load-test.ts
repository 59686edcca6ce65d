import { isIP, SocketAddress } from 'node:net'
import { type Command, InvalidArgumentError, Option } from 'commander'
import { exitCodes, Failure } from '../failure.ts'
import { integerIn, numberIn, parseDuration } from '../format.ts'
import type { LoadTestFlags } from '../load-test/machine.ts'

const dayMs = 86_400_000
const defaultRates = { requests: 100, orders: 10 }

type Optional = 'seed' | 'machines' | 'rate'
type Flags = Omit<LoadTestFlags, Optional> &
  Partial<Pick<LoadTestFlags, Optional>> & { readonly postgres?: boolean }

export function loadTest(program: Command): void {
  program
    .command('load-test')
    .description('Run a load test or a soak test across your machines, or on your PostgreSQL.')
    .option('--seed <address>', 'IP address of the machine that prints the result', parseAddress)
    .option('--machines <count>', 'number of machines that run this command', integerIn(1, 1_000))
    .option('-n, --processes <count>', 'number of processes on this machine', integerIn(1, 500), 2)
    .option(
      '--rate <number>',
      `calls per second, cluster-wide, up to 100000 (default: ${defaultRates.requests} requests, or ${defaultRates.orders} orders)`,
      numberIn(1, 100_000),
    )
    .addOption(
      new Option('--duration <time>', 'length of the test, such as 90s, 10min or 24h')
        .argParser(parseLength)
        .default(60_000, '1min'),
    )
    .option(
      '--port <number>',
      'first port; each process takes the next',
      integerIn(1, 65_000),
      7_100,
    )
    .addOption(
      new Option(
        '--postgres',
        'run a shop on this machine, with the database of DATABASE_URL or PGHOST',
      ).conflicts(['seed', 'machines', 'port']),
    )
    .option('--hubs', 'route quiet pairs through hubs')
    .option('--json', 'output as JSON')
    .addHelpText('after', help)
    .action(async (flags: Flags) => {
      try {
        if (!(await run(flags))) process.exitCode = exitCodes.failed
      } finally {
        // The nodes have no work worth a drain. The delay lets their last replies and the output leave.
        setTimeout(() => process.exit(), 1_000).unref()
      }
    })
}

/** Resolves to whether the test has passed. */
async function run({ seed, machines, rate, ...flags }: Flags): Promise<boolean> {
  if (flags.postgres) {
    const { runShop } = await import('../load-test/shop/run-shop.ts')
    return runShop({ ...flags, rate: rate ?? defaultRates.orders })
  }
  if (seed === undefined || machines === undefined)
    throw new Failure('usage', 'Pass --seed and --machines, or --postgres')
  if (machines * flags.processes < 2)
    throw new Failure('usage', 'A load test needs at least two processes. Raise --processes')
  const { runMachine } = await import('../load-test/machine.ts')
  return runMachine({ ...flags, seed, machines, rate: rate ?? defaultRates.requests })
}

const help = `
Run the same command on each machine, with the same NODOSUM_SECRET. It exits with 1 if a call
failed or a machine went missing.

With --postgres, each order passes a rate limit, state per key, a request, a lock, a transaction
with two jobs, and a topic. The test creates a schema of its own, and removes it at the end. It
exits with 1 if an order failed, or a job was lost or ran twice.

Examples:
  nodosum load-test --seed 10.0.0.1 --machines 3 --processes 4 --rate 500 --duration 10min
  nodosum load-test --postgres --processes 10 --rate 20 --duration 5min`

/** A host's own name often resolves to a loopback address there, at which the others could not reach it. */
function parseAddress(text: string): string {
  const address = text.trim().replace(/^\[(.*)\]$/, '$1')
  if (isIP(address) === 4) return address
  if (isIP(address) === 6) return new SocketAddress({ address, family: 'ipv6' }).address
  throw new InvalidArgumentError(
    'Expected an IP address such as 10.0.0.1. Set the port with --port.',
  )
}

function parseLength(text: string): number {
  const ms = parseDuration(text)
  if (ms > 0 && ms <= dayMs) return ms
  throw new InvalidArgumentError('Expected a duration from 1s to 24h.')
}
