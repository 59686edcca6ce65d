import type { MessageStore } from '@nodosum/kernel'
import { expect, it } from 'vitest'
import type { QueryContext } from '../../src/queries/query-context.ts'
import { answerQuery, isVerb } from '../../src/queries/query-table.ts'

it.each(['archive', 'constructor'])('does not take the unknown verb %s for another', (verb) => {
  expect(isVerb(verb)).toBe(false)
})

const row = { id: '1', application: 'mail', failures: [], payload: Buffer.from('secret') }
const outcome = { name: 'outcome', value: '{"application":"mail"}', expiresMs: 2 }

it.each([
  ['unfinished', { jobs: async () => [row] }],
  ['dead', { deadLetters: async () => [row], payloadOf: async () => row.payload }],
  ['kept', { records: { lists: { read: async () => [outcome] } } }],
])('judges a request for a payload by the stored job, which is %s', async (_, parts) => {
  const given = { jobs: async () => [], deadLetters: async () => [], ...parts }
  const judge = ({ application }: { application: string }) => ({
    refusal: application === 'public' ? null : 'denied',
  })
  const context = {
    store: given as unknown as MessageStore,
    access: { isDryRun: false, judge, hidesJobsFrom: () => true },
    caller: {},
    nowMs: 1,
    parseEnvelope: () => null,
  } as unknown as QueryContext
  const of = { application: 'public', method: 'send' }
  await expect(answerQuery({ verb: 'payload', id: '1', of }, context)).rejects.toMatchObject({
    code: 'ERR_NODOSUM_ACL_DENIED',
  })
})
