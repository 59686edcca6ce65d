import { anyNode, isNodosumError, type Node, type NodeOptions, nodeOptions, ownerOf } from 'nodosum'
import { describe, expect, it } from 'vitest'
import { startDevelopment } from '../support/start-nodes.ts'

/** Casts a value that JavaScript callers can pass but TypeScript rejects. */
const any = (value: unknown): never => value as never

async function answerOf(call: () => unknown): Promise<string> {
  try {
    return `gave ${await call()}`
  } catch (error) {
    return isNodosumError(error, 'ERR_NODOSUM_CONFIG_INVALID') ? error.message : `raw ${error}`
  }
}

describe('an invalid call is rejected with a hint', () => {
  const calls: readonly [string, (node: Node) => unknown, string][] = [
    [
      'on(membr)',
      (node) => node.on(any('membr'), () => {}),
      `node.on(event, listener) takes 'member', 'undelivered', 'away' or 'dead-letter', not "membr"; did you mean 'member'?`,
    ],
    [
      'on(member, 5)',
      (node) => node.on('member', any(5)),
      'node.on(event, listener) takes a function',
    ],
    [
      'on(undelivered)',
      (node) => node.on('undelivered', any(undefined)),
      'node.on(event, listener) takes a function',
    ],
    [
      'changes({ sinal })',
      (node) => node.changes(any({ sinal: 1 })),
      `node.changes(options) has no option 'sinal'; did you mean 'signal'`,
    ],
    [
      'changes({ signal: 5 })',
      (node) => node.changes(any({ signal: 5 })),
      'node.changes(options) signal takes an AbortSignal',
    ],
    [
      'drain({ deadline })',
      (node) => node.drain(any({ deadline: 5 })),
      `node.drain(options) has no option 'deadline'; did you mean 'deadlineMs', a number of milliseconds from 0`,
    ],
    ['drain({ deadlineMs: -1 })', (node) => node.drain({ deadlineMs: -1 }), 'not -1'],
    [
      'request({ timeout })',
      (node) => node.application('work').request(anyNode(), 1, any({ timeout: 5 })),
      `did you mean 'timeoutMs'`,
    ],
    [
      'request(anyNode)',
      (node) => node.application('work').request(any(anyNode), 1),
      'call it, as in anyNode()',
    ],
    [
      'send(ownerOf)',
      (node) => node.application('work').send(any(ownerOf), 1),
      "call it, as in ownerOf('key')",
    ],
    [
      'send(member)',
      (node) => node.application('work').send(any(node.members()[0]), 1),
      'to is a member: pass its nodeId',
    ],
    [
      'request(ownerOf(undefined))',
      (node) => node.application('work').request(ownerOf(any(undefined)), 1),
      'the key of ownerOf must be a string',
    ],
    ['send(node)', (node) => node.application('work').send(any(node), 1), 'pass the id'],
    [
      'application()',
      (node) => node.application(any(undefined)),
      'application: nothing was given; an application id must have',
    ],
  ]

  it('and the node keeps working', async () => {
    const [node] = (await startDevelopment('a')) as [Node]
    for (const [what, call, expected] of calls) {
      expect([what, await answerOf(() => call(node))]).toEqual([
        what,
        expect.stringContaining(expected),
      ])
    }
    expect(node.health().checks.map(({ name, status }) => [name, status])).not.toContainEqual([
      expect.anything(),
      'draining',
    ])
    expect((await node.drain({ deadlineMs: 0 })).complete).toBe(true)
  })
})

describe('an option that is undefined', () => {
  it('is treated as omitted', () => {
    const options: NodeOptions = { cluster: 'test', join: undefined, layers: undefined }
    expect(nodeOptions.parse(options)).toEqual(nodeOptions.parse({ cluster: 'test' }))
  })
})
