/** Runs a node with the contract of `ticks.ts` in a child process. */
import { silentLogger } from '@nodosum/kernel'
import { createNode, type NodeOptions } from 'nodosum'
import { runTicks } from '../../jobs/ticks.ts'

const options = JSON.parse(process.argv[2] ?? '{}') as NodeOptions
const node = await createNode({ logger: silentLogger, ...options, applications: [runTicks()] })
process.stdout.write(`${JSON.stringify({ ready: node.id })}\n`)
await node.closed
