/**
 * Prints the findings of a diagnosis as JSON lines: `diagnosed.ts <options as JSON> [<node options> <nft
 * rules>]`. With the optional arguments, the node and the diagnosis run in a separate network namespace, with
 * firewall rules between them.
 */
import { execFileSync } from 'node:child_process'
import { silentLogger } from '@nodosum/kernel'
import { createNode, type Node, type NodeOptions } from 'nodosum'
import { diagnose } from 'nodosum/diagnosis'

const [, , options = '', plan, rules = ''] = process.argv

async function behindFirewall(text: string): Promise<Node> {
  execFileSync('ip', ['link', 'set', 'lo', 'up'])
  const node = await createNode({ ...(JSON.parse(text) as NodeOptions), logger: silentLogger })
  const lines = ['table inet faults {', 'chain in {', 'type filter hook input priority 0', rules]
  execFileSync('nft', ['-f', '-'], { input: [...lines, '}', '}', ''].join('\n') })
  return node
}

const node = plan === undefined ? null : await behindFirewall(plan)
for await (const finding of diagnose(JSON.parse(options) as NodeOptions, undefined)) {
  process.stdout.write(`${JSON.stringify(finding)}\n`)
}
await node?.close()
