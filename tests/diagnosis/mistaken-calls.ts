import express from 'express'
import { anyNode, closeOnSignals, generateGossipKey } from '../../packages/nodosum/src/index.ts'
import { inMemory, type Mistake } from './mistaken-nodes.ts'

export const calls: readonly Mistake[] = [
  {
    mistake: 'a request for an application that no node runs',
    code: 'ERR_NODOSUM_NO_TARGET',
    says: ['no ready member runs shelf', 'implements its contract or has registered an onMessage'],
    make: () => inMemory((a) => a.application('shelf').request(anyNode(), 'tea')),
  },
  {
    mistake: 'a request to an application that only handles messages',
    code: 'ERR_NODOSUM_NO_HANDLER',
    says: ['b: shelf has no request handler', 'register one with onRequest()'],
    make: () =>
      inMemory((a, b) => {
        b.application('shelf').onMessage(() => undefined)
        return a.application('shelf').request('b', 'tea', { timeoutMs: 500 })
      }),
  },
  {
    mistake: 'a second handler for one application',
    code: 'ERR_NODOSUM_CONFIG_INVALID',
    says: ['shelf', 'onMessage'],
    make: () =>
      inMemory(async (a) =>
        a
          .application('shelf')
          .onMessage(() => undefined)
          .onMessage(() => undefined),
      ),
  },
  {
    mistake: 'a handler that was called instead of passed',
    code: 'ERR_NODOSUM_CONFIG_INVALID',
    says: ['onMessage(handler) takes a function', 'not undefined'],
    make: () => inMemory(async (a) => a.application('shelf').onMessage(undefined as never)),
  },
  {
    mistake: 'an invalid application name',
    code: 'ERR_NODOSUM_CONFIG_INVALID',
    says: ['application', 'A-Z a-z 0-9'],
    make: () => inMemory(async (a) => a.application('our shelf')),
  },
  {
    mistake: 'a reserved application name',
    code: 'ERR_NODOSUM_CONFIG_INVALID',
    says: ['the prefix "nodosum." is reserved', 'got nodosum.shelf'],
    make: () => inMemory(async (a) => a.application('nodosum.shelf')),
  },
  {
    mistake: 'a node that does not exist',
    code: 'ERR_NODOSUM_PEER_UNKNOWN',
    says: ['unknown or dead member "c"', 'see node.members()'],
    make: () => inMemory((a) => a.application('shelf').send('c', 'tea')),
  },
  {
    mistake: 'removing this node itself',
    code: 'ERR_NODOSUM_CONFIG_INVALID',
    says: ['cannot remove this node (a)', 'call node.close() to leave'],
    make: () => inMemory(async (a) => a.removeMember('a')),
  },
  {
    mistake: 'a payload that cannot be sent',
    code: 'ERR_NODOSUM_PAYLOAD_INVALID',
    says: ['sku', 'await'],
    make: () => inMemory((a) => a.application('shelf').send('b', { sku: Promise.resolve('tea') })),
  },
  {
    mistake: 'a payload above the size limit',
    code: 'ERR_NODOSUM_MESSAGE_TOO_LARGE',
    says: ['2097152', 'messageBytesMax'],
    make: () => inMemory((a) => a.application('shelf').send('b', new Uint8Array(2_097_152))),
  },
  {
    mistake: 'an unknown call option',
    code: 'ERR_NODOSUM_CONFIG_INVALID',
    says: ["has no option 'timeout'", "did you mean 'timeoutMs'"],
    make: () => inMemory((a) => a.application('shelf').send('b', 1, { timeout: 5 } as object)),
  },
  {
    mistake: 'a timeout given as a string',
    code: 'ERR_NODOSUM_CONFIG_INVALID',
    says: ['timeoutMs takes a number of milliseconds from 1', 'not "5s"'],
    make: () =>
      inMemory((a) => a.application('shelf').request('b', 1, { timeoutMs: '5s' } as object)),
  },
  {
    mistake: 'an empty list of nodes',
    code: 'ERR_NODOSUM_CONFIG_INVALID',
    says: ['an empty list', 'to'],
    make: () => inMemory((a) => a.application('shelf').send([], 'tea')),
  },
  {
    mistake: 'an unknown event',
    code: 'ERR_NODOSUM_CONFIG_INVALID',
    says: ["takes 'member', 'undelivered', 'away' or 'dead-letter'", "did you mean 'member'?"],
    make: () => inMemory(async (a) => a.on('members' as 'member', () => undefined)),
  },
  {
    mistake: 'a call to a closed node',
    code: 'ERR_NODOSUM_SHUT_DOWN',
    says: ['this node is closed', 'call createNode() to start a new one'],
    make: () =>
      inMemory(async (a) => {
        await a.close()
        return a.application('shelf').send('b', 'tea')
      }),
  },
  {
    mistake: 'createNode without await',
    code: 'ERR_NODOSUM_CONFIG_INVALID',
    says: ['closeOnSignals(node) takes a node, not a Promise', 'await createNode(…) first'],
    make: () => inMemory(async (a) => closeOnSignals(Promise.resolve(a) as never)),
  },
  {
    mistake: 'an Express app as the server, instead of the result of app.listen()',
    code: 'ERR_NODOSUM_CONFIG_INVALID',
    says: ['closeOnSignals(node, { server }) takes an HTTP server', 'app.listen()'],
    make: () => inMemory(async (a) => closeOnSignals(a, { server: express() as never })),
  },
  {
    mistake: 'a deadline from the environment, as text',
    code: 'ERR_NODOSUM_CONFIG_INVALID',
    says: ['closeOnSignals(node, options)', 'deadlineMs takes a number of milliseconds'],
    make: () => inMemory(async (a) => closeOnSignals(a, { deadlineMs: '20000' as never })),
  },
  {
    mistake: 'changing the port of a running node',
    code: 'ERR_NODOSUM_CONFIG_INVALID',
    says: ['listen.port: needs a restart', 'restart the node'],
    make: () => inMemory((a) => a.reconfigure({ listen: { port: 7_000 } })),
  },
  {
    mistake: 'replacing all gossip keys at once',
    code: 'ERR_NODOSUM_CONFIG_INVALID',
    says: [
      'gossipKeys: replace the keys of a running cluster',
      'node.gossipKeys.install, use and remove',
    ],
    make: () => inMemory((a) => a.reconfigure({ gossipKeys: [generateGossipKey()] })),
  },
  {
    mistake: 'a handler that throws',
    code: 'ERR_NODOSUM_REMOTE_ERROR',
    says: ['b', 'out of tea'],
    make: () =>
      inMemory((a, b) => {
        b.application('shelf').onRequest(() => {
          throw new Error('out of tea')
        })
        return a.application('shelf').request('b', 'tea')
      }),
  },
]
