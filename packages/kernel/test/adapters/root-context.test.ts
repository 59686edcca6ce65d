import { execFile } from 'node:child_process'
import { promisify } from 'node:util'
import { describe, expect, it } from 'vitest'

const module = JSON.stringify(new URL('../../src/adapters/root-context.ts', import.meta.url).href)

/** Each loader imports the module while both storages hold a store. */
const loaders = {
  'require during a request': 'tenant.run(7, () => trace.run({}, load))',
  'import() during a request': `await tenant.run(7, () => trace.run({}, () => import(${module})))`,
  'require after enterWith': '(tenant.enterWith(7), trace.enterWith({}), load())',
  'import() after enterWith': `(tenant.enterWith(7), trace.enterWith({}), await import(${module}))`,
}

const programWith = (loader: string): string => `
  import { AsyncLocalStorage } from 'node:async_hooks'
  import { createRequire } from 'node:module'
  import { setImmediate } from 'node:timers/promises'
  import { fileURLToPath } from 'node:url'

  const [tenant, trace] = [new AsyncLocalStorage(), new AsyncLocalStorage()]
  const load = () => createRequire(${module})(fileURLToPath(${module}))
  const { inRootContext } = ${loader}
  const stores = () => [tenant.getStore(), trace.getStore()].filter((store) => store !== undefined)
  const seen = await tenant.run('caller', async () => ({
    first: inRootContext(stores),
    entered: inRootContext(() => (tenant.enterWith('handler'), stores())),
    next: inRootContext(stores),
    later: await inRootContext(() => setImmediate().then(stores)),
    caller: tenant.getStore(),
  }))
  console.log(JSON.stringify(seen))
`

/** Node has two implementations of AsyncLocalStorage, and a flag that selects the other one. */
const otherImplementation = '--no-async-context-frame'

describe.each([[[]], [[otherImplementation]]])('inRootContext with the flags %j', (flags) => {
  it.each(Object.entries(loaders))('hides every store when loaded by %s', async (_, loader) => {
    const args = [...flags, '--input-type=module', '--eval', programWith(loader)]
    const { stdout, stderr } = await promisify(execFile)(process.execPath, args)
    expect(stderr).not.toContain('NodosumWarning')
    expect(JSON.parse(stdout)).toEqual({
      first: [],
      entered: ['handler'],
      next: [],
      later: [],
      caller: 'caller',
    })
  })

  it('warns if Node.js hides the stores of a resource', async () => {
    const program = `Object.getOwnPropertySymbols = () => []; await import(${module})`
    const args = [...flags, '--input-type=module', '--eval', program]
    const { stderr } = await promisify(execFile)(process.execPath, args)
    expect(stderr).toContain('NodosumWarning: on this version of Node.js, handlers may see')
  })
})
