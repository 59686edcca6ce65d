import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { plantedBugs } from '../../../packages/membership/test/planted-bugs.ts'
import { plantedBugs as ofMessaging } from '../../../packages/messaging/test/planted-bugs.ts'
import { plantedBugs as ofFacade } from '../../../packages/nodosum/test/planted-bugs.ts'
import { plantedBugs as ofTopology } from '../../../packages/topology/test/planted-bugs.ts'
import { routingScenarios } from '../../src/simulate/routing/routing-scenarios.ts'
import { scenarios } from '../../src/simulate/scenarios/all.ts'
import { wholeScenarios } from '../../src/simulate/stack/whole-scenarios.ts'
import { storedBugs } from '../../src/simulate/stored/stored-bugs.ts'

const docs = join(import.meta.dirname, '../../../docs/contributing')
const page = readFileSync(join(docs, 'scenarios.md'), 'utf8')
/** The last column of the table and the text after it. */
const ours = page
  .split('\n')
  .map((line) => (line.startsWith('| ') ? (line.split(' | ').at(-1) ?? '') : line))
  .join('\n')
  .replaceAll(/```[^`]*```/g, '')

describe('the scenarios page', () => {
  it('lists exactly the existing scenarios', () => {
    const named = [...ours.matchAll(/`([a-z0-9-]+)`/g)].map(([, name = '']) => name)
    const ofMembership = named.filter(
      (name) => !/^(stack|stored|topics|state|limits)-/.test(name) && name !== 'undelivered',
    )
    expect([...new Set(ofMembership)].sort()).toEqual([...scenarios.keys()].sort())
    const ofNodes = [...page.matchAll(/^\| `((?:stack|stored|topics|state|limits)-[a-z]+)`/gm)].map(
      ([, name]) => name,
    )
    expect(ofNodes).toEqual([...wholeScenarios.keys()])
    const ofRouting = [...page.matchAll(/^\| `(routing[a-z-]*)`/gm)].map(([, name]) => name)
    expect(ofRouting).toEqual([...routingScenarios.keys()])
  })

  it('states the number of planted bugs', () => {
    expect(page).toContain('in twenty ways')
    expect(plantedBugs).toHaveLength(20)
    expect(page).toContain('in twenty-two ways')
    expect([...ofMessaging, ...ofFacade]).toHaveLength(22)
    expect(page).toContain('in eleven ways')
    expect(storedBugs.bugs).toHaveLength(11)
    expect(page).toContain('in seven ways')
    expect(ofTopology).toHaveLength(7)
  })
})
