/**
 * Runs nodes in a network namespace, and blocks or unblocks UDP on commands from stdin, one per line. Prints
 * each node's view. Run it with `unshare` in network and user namespaces: `without-udp.ts <options of each
 * node as JSON>`.
 */
import { execFileSync } from 'node:child_process'
import { createInterface } from 'node:readline'
import { isNodosumError, silentLogger } from '@nodosum/kernel'
import { createNode, generateGossipKey, type Node, type NodeOptions } from 'nodosum'

const plans = JSON.parse(process.argv[2] ?? '[]') as NodeOptions[]
const nodes = new Map<string, Node>()
let chatting = false

function print(fact: object): void {
  process.stdout.write(`${JSON.stringify(fact)}\n`)
}

function filter(...words: string[]): void {
  execFileSync('nft', words)
}

/** Returns a node's view of its peers and the gossip route to each. */
function viewOf(node: Node): object {
  const states = Object.fromEntries(node.members().map(({ nodeId, state }) => [nodeId, state]))
  const { opened, refused } = node.metrics().gossip
  const health = node.health().checks.find(({ name }) => name === 'membership')
  const keys = node.gossipKeys.list().map(({ id }) => id)
  return { opened, refused, states, health, keys, detours: node.metrics().gossip.detours }
}

const commands: Readonly<Record<string, (argument: string) => unknown>> = {
  /** Drops all UDP, or that to one port. */
  cut: (port) => {
    const to = port === '' ? ['meta', 'l4proto', 'udp'] : ['udp', 'dport', port]
    filter('add', 'rule', 'inet', 'test', 'in', ...to, 'drop')
  },
  /** Drops UDP between two ports, in both directions. */
  separate: (pair) => {
    const ports = `{ ${pair.replace(' ', ', ')} }`
    filter(
      'add',
      'rule',
      'inet',
      'test',
      'in',
      'udp',
      'sport',
      ports,
      'udp',
      'dport',
      ports,
      'drop',
    )
  },
  /** Drops gossip but not QUIC packets, which differ in the first byte. */
  deafen: () => filter('add', 'rule', 'inet', 'test', 'in', '@th,64,8', '<', '0x10', 'drop'),
  let: () => filter('flush', 'chain', 'inet', 'test', 'in'),
  /** Starts the given node with the given transport. */
  start: async (words) => {
    const [at, transport = 'auto'] = words.split(' ')
    const plan = { ...(plans[Number(at)] as NodeOptions), transport } as NodeOptions
    const node = await createNode({ logger: silentLogger, ...plan })
    nodes.set(node.id, node)
    node.application('work').onRequest((payload) => payload)
    node.on('member', ({ kind, member }) => print({ at: node.id, kind, nodeId: member.nodeId }))
    return node.id
  },
  /** Sends requests from one node to another continuously, until `rest`. */
  chat: (pair) => {
    const [from = '', to = ''] = pair.split(' ')
    chatting = true
    const next = (): void => {
      if (!chatting) return
      const asked = nodes.get(from)?.application('work').request(to, 'tea')
      asked?.catch(() => undefined).finally(() => setTimeout(next, 20))
    }
    next()
  },
  rest: () => {
    chatting = false
  },
  wait: (ms) => new Promise((resolve) => setTimeout(resolve, Number(ms), null)),
  ask: async (pair) => {
    const [from = '', to = ''] = pair.split(' ')
    return await nodes.get(from)?.application('work').request(to, 'tea')
  },
  /** Replaces the gossip key and resolves to the id of the new one. */
  rotate: async (id) => {
    const { gossipKeys } = nodes.get(id) as Node
    const [old] = gossipKeys.list()
    const { keyId } = await gossipKeys.install(generateGossipKey())
    await gossipKeys.use(keyId)
    await gossipKeys.remove(old?.id ?? '')
    return keyId
  },
  look: (id) => viewOf(nodes.get(id) as Node),
}

execFileSync('ip', ['link', 'set', 'lo', 'up'])
filter('add', 'table', 'inet', 'test')
filter('add', 'chain', 'inet', 'test', 'in', '{ type filter hook input priority 0; }')
print({ ready: true })
for await (const line of createInterface({ input: process.stdin })) {
  const [name = '', ...rest] = line.split(' ')
  try {
    print({ done: line, result: (await commands[name]?.(rest.join(' '))) ?? null })
  } catch (error) {
    print({
      done: line,
      error: isNodosumError(error) ? error.code : String(error),
      text: `${error}`,
    })
  }
}
