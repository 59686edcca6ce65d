import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { type AccessRule, AccessTable, accessVerbs } from '../../src/core/access-rules.ts'
import { Callers, callerProblem } from '../../src/core/callers.ts'

const shop = 'spiffe://example.org/nodosum/shop/'
const web = { uri: `${shop}web-1`, nodeId: 'web-1' }
const worker = { uri: `${shop}worker-1`, nodeId: 'worker-1' }

describe('an access table', () => {
  const table = new AccessTable([
    { application: 'pay', verbs: ['request'], methods: ['quote'], from: ['*'] },
    { application: 'pay', from: ['worker-*'] },
    { application: 'closed', from: [] },
  ])
  const deciding = (
    application: string,
    verb: (typeof accessVerbs)[number],
    method: string | null,
    caller = web,
  ) => table.decide({ application, verb, method, caller })
  const allowed = (...rules: number[]) => ({ isAllowed: true, rules })
  const refused = (...rules: number[]) => ({ isAllowed: false, rules })

  it('allows every caller for an application without rules', () => {
    for (const verb of accessVerbs) expect(deciding('stock', verb, 'keeper')).toEqual(allowed())
  })

  it('denies calls that match none of the rules of the application', () => {
    expect(deciding('pay', 'request', 'quote')).toEqual(allowed(0))
    expect(deciding('pay', 'request', 'charge')).toEqual(refused(0, 1))
    expect(deciding('pay', 'request', null)).toEqual(refused(0, 1))
    expect(deciding('pay', 'send', 'quote')).toEqual(refused(0, 1))
    expect(deciding('pay', 'send', null, worker)).toEqual(allowed(1))
    expect(deciding('closed', 'send', null, worker)).toEqual(refused(2))
  })

  it('allows the union of its rules, in any order', async () => {
    const names = fc.constantFrom('a', 'b')
    const callers = fc.constantFrom('web-1', 'worker-1', 'w*', `${shop}web*`, '*')
    const rule = fc.record<AccessRule>({
      application: names,
      methods: fc.option(fc.array(names, { minLength: 1 }), { nil: undefined }),
      verbs: fc.option(fc.subarray([...accessVerbs], { minLength: 1 }), { nil: undefined }),
      from: fc.array(callers),
    })
    const question = fc.record({
      application: names,
      method: fc.option(names),
      verb: fc.constantFrom(...accessVerbs),
      caller: fc.constantFrom(web, worker),
    })
    await fc.assert(
      fc.property(fc.array(rule, { minLength: 1 }), question, (rules, asked) => {
        const its = rules.filter(({ application }) => application === asked.application)
        const alone = its.some((one) => new AccessTable([one]).decide(asked).isAllowed)
        const isAllowed = its.length === 0 || alone
        expect(new AccessTable(rules).decide(asked).isAllowed).toBe(isAllowed)
        expect(new AccessTable(rules.toReversed()).decide(asked).isAllowed).toBe(isAllowed)
      }),
    )
  })
})

describe('a list of callers', () => {
  it.each([
    ['web-1', true],
    ['web-*', true],
    ['web', false],
    ['web-1*', true],
    [`${shop}web-1`, true],
    [`${shop}web-*`, true],
    [`${shop}*`, true],
    ['spiffe://example.org/nodosum/other/*', false],
    ['*', true],
  ])('with %s contains web-1: %s', (name, has) => {
    expect(new Callers([name]).has(web)).toBe(has)
    expect(callerProblem(name)).toBeNull()
  })

  it('ignores node ids if certificates do not name nodes', () => {
    const shared = { uri: 'spiffe://example.org/shop/web', nodeId: null }
    expect(new Callers(['web-1', 'web-*', 'w*']).has(shared)).toBe(false)
    expect(new Callers(['spiffe://example.org/shop/*']).has(shared)).toBe(true)
  })

  it('matches literally, not as a regular expression', () => {
    expect(new Callers(['web.1', 'spiffe://example.org/nodosum/shop/web.1']).has(web)).toBe(false)
  })

  it.each([
    ['', 'neither'],
    ['we*b', 'only at the end'],
    ['web 1', 'neither'],
    ['web/1', 'neither'],
    ['https://example.org/web', 'not a valid certificate URI'],
    ['spiffe://example.org', 'not a valid certificate URI'],
    ['spiffe://exam*', 'not a valid certificate URI'],
    ['spiffe://example.org/a//*', 'not a valid certificate URI'],
  ])('cannot contain %s', (name, problem) => {
    expect(callerProblem(name)).toContain(problem)
  })
})

it('decides cluster control by the most specific rules', () => {
  const locks = { application: 'nodosum.locks', from: ['worker'] }
  const admin = { application: 'nodosum.admin', from: ['ops'] }
  const keys = { application: 'nodosum.cluster', methods: ['changeKeys'], from: ['vault'] }
  const nodes = ['ops', 'vault', 'worker']
  const allowed = (table: AccessTable) =>
    (['changeKeys', 'changeVoters', 'removeMember', 'useRegisters'] as const).map((action) =>
      nodes.filter((nodeId) => table.decideControl(action, { uri: '', nodeId }).isAllowed),
    )
  expect(allowed(new AccessTable([locks, admin, keys]))).toEqual([
    ['vault'],
    ['ops'],
    ['ops'],
    nodes,
  ])
  expect(allowed(new AccessTable([locks, keys]))).toEqual([['vault'], ['worker'], nodes, nodes])
})
