/**
 * `start-process.js <module>`: prints the CPU time of importing the module and creating a node with the
 * options in `BENCHMARK_OPTIONS`. It imports nothing else, so that no built-in module is loaded in advance.
 */
import type { NodeOptions } from 'nodosum'

const options = JSON.parse(process.env.BENCHMARK_OPTIONS ?? '') as NodeOptions
const before = process.cpuUsage()
const { createNode }: typeof import('nodosum') = await import(process.argv[2] ?? '')
const imported = process.cpuUsage(before)
const node = await createNode(options)
const created = process.cpuUsage(before)
await node.close()
process.stdout.write(
  JSON.stringify({
    importUs: imported.user + imported.system,
    totalUs: created.user + created.system,
  }),
)
