import { expect, it } from 'vitest'
import { answerQuery } from '../../src/queries/job-queries.ts'
import type { QueryContext } from '../../src/queries/query-context.ts'

it('omits stacks from the answer to the query of an earlier release', async () => {
  const failures = [{ atMs: 1, code: 'E', message: 'no', stack: 'secret' }]
  const store = { queues: {}, deadLetters: async () => [{ id: '1', failures }] }
  const context = { store, access: null, parseEnvelope: () => null } as unknown as QueryContext
  const query = { kind: 'query', verb: 'get', id: '1' } as const
  expect(JSON.stringify(await answerQuery(query, context))).not.toContain('secret')
  expect(await answerQuery({ ...query, withStacks: true }, context)).toMatchObject({ failures })
})
