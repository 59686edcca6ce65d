import { isIP, SocketAddress } from 'node:net'
import { type Command, InvalidArgumentError, Option } from 'commander'
import { exitCodes, Failure } from '../failure.ts'
import { integerIn, numberIn, parseDuration } from '../format.ts'
import type { LoadTestFlags } from '../load-test/machine.ts'

const dayMs = 86_400_000

export function loadTest(program: Command): void {
  program
    .command('load-test')
    .description('Run a load test or a soak test across your machines.')
    .requiredOption(
      '--seed <address>',
      'IP address of the machine that prints the result',
      parseAddress,
    )
    .requiredOption(
      '--machines <count>',
      'number of machines that run this command',
      integerIn(1, 1_000),
    )
    .option('-n, --processes <count>', 'number of processes on this machine', integerIn(1, 500), 2)
    .option(
      '--rate <number>',
      'requests per second, cluster-wide, up to 100000',
      numberIn(1, 100_000),
      100,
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
    .option('--hubs', 'route quiet pairs through hubs')
    .option('--json', 'output as JSON')
    .addHelpText('after', help)
    .action(async (flags: LoadTestFlags) => {
      if (flags.machines * flags.processes < 2)
        throw new Failure('usage', 'A load test needs at least two processes. Raise --processes')
      const { runMachine } = await import('../load-test/machine.ts')
      try {
        if (!(await runMachine(flags))) process.exitCode = exitCodes.failed
      } finally {
        // The nodes have no work worth a drain. The delay lets their last replies and the output leave.
        setTimeout(() => process.exit(), 1_000).unref()
      }
    })
}

const help = `
Run the same command on each machine, with the same NODOSUM_SECRET. It exits with 1 if a call
failed or a machine went missing.

Example:
  nodosum load-test --seed 10.0.0.1 --machines 3 --processes 4 --rate 500 --duration 10min`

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
