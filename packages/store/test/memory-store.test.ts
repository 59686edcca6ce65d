import { describe, expect, it } from 'vitest'
import { memoryStore } from '../src/memory/memory-store.ts'

describe('the in-memory store', () => {
  it('invalidates the previous handle when it is reopened', async () => {
    const source = memoryStore()
    const first = await source.open()
    const second = await source.open()
    await expect(first.purge({})).rejects.toMatchObject({ code: 'ERR_NODOSUM_SHUT_DOWN' })
    expect(await second.purge({})).toBe(0)
  })
})
