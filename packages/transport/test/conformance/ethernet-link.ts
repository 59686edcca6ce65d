/** Runs conformance tests in a private network namespace whose link has an MTU of 1,500 and 1 Gbit/s. */
import { execFile } from 'node:child_process'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import { type ConformanceHarness, conformanceTestsFor } from '@nodosum/transport/conformance'
import {
  requireNamespaces,
  requirePrograms,
} from '../../../../tools/test-support/src/system-programs.ts'
import { packageFlags } from '../../../../tools/test-support/src/test-mode.ts'
import { type Certificates, makeCertificates } from '../certificates.ts'
import { twoWayTests } from './two-way-tests.ts'

export interface LinkRun {
  /** A program that calls `runSelectedTests`. */
  readonly program: URL
  /** A key of that program's harnesses. */
  readonly harness: string
  readonly tests: 'two-way' | 'suite'
  /** Fixes the size of TCP's send and receive buffers, which otherwise grow with the traffic. */
  readonly tcpBufferBytes?: number
  readonly signal: AbortSignal
}

/** Returns one line for each test that has failed. */
export async function failuresOnEthernet(run: LinkRun): Promise<string[]> {
  requireNamespaces('network')
  requirePrograms('tc')
  const { tcpBufferBytes: bytes, signal } = run
  const buffers = bytes === undefined ? [] : ['tcp_rmem', 'tcp_wmem']
  const script = [
    'ip link set lo mtu 1500 up',
    'tc qdisc add dev lo root tbf rate 1gbit burst 64k latency 50ms',
    ...buffers.map((name) => `echo 4096 ${bytes} ${bytes} > /proc/sys/net/ipv4/${name}`),
    'exec "$@"',
  ].join(' && ')
  const node = [
    process.execPath,
    ...packageFlags,
    fileURLToPath(run.program),
    run.harness,
    run.tests,
  ]
  const command = ['--map-root-user', '--net', 'sh', '-c', script, 'sh', ...node]
  const { stdout } = await promisify(execFile)('unshare', command, { signal })
  return JSON.parse(stdout) as string[]
}

/** The part that runs inside the namespace. */
export async function runSelectedTests(
  harnesses: Readonly<Record<string, (certificates: Certificates) => ConformanceHarness>>,
): Promise<void> {
  const [name = '', selection] = process.argv.slice(2)
  const create = harnesses[name]
  if (create === undefined) throw new Error(`unknown harness ${name}`)
  const certificates = makeCertificates()
  const harness = create(certificates)
  const failures: string[] = []
  for (const test of selection === 'suite' ? conformanceTestsFor(harness) : twoWayTests) {
    await test
      .run(harness)
      .catch((error: unknown) => failures.push(`${test.name}: ${String(error)}`))
  }
  certificates.remove()
  process.stdout.write(JSON.stringify(failures))
}
