import { describe, expect, it } from 'vitest'
import { linkMatrix } from '../../src/cluster/link-matrix.ts'
import { poorLinksOf } from '../../src/cluster/links.ts'
import { recordCluster } from '../recorded-cluster.ts'

describe('a degraded link', () => {
  it('is listed once for both directions, and not if its node has failed', () => {
    const poor = poorLinksOf(recordCluster('failed', 6).report)
    expect(poor.map(({ from, to }) => `${from} ${to}`)).toEqual(['shop-4 shop-6'])
  })
})

describe('the matrix', () => {
  it('shows no link to an unconnected node named constructor', () => {
    const { report } = recordCluster('well', 6)
    const nodes = Object.entries(report.nodes).map(([name, row]) => [
      name === 'shop-2' ? 'constructor' : name,
      row,
    ])
    const { cells } = linkMatrix({ ...report, nodes: Object.fromEntries(nodes) })
    expect(cells[1]?.[0]?.text).toBe('shop-1 to constructor: none (not connected)')
  })

  it('has a cell for each pair of nodes', () => {
    const { names, cells } = linkMatrix(recordCluster('failed', 6).report)
    expect(names).toHaveLength(6)
    expect(cells[0]?.[0]).toBeNull()
    expect(cells[0]?.[1]?.text).toBe('shop-1 to shop-2: none (not connected)')
    expect(cells[3]?.[5]).toMatchObject({ rttMs: 9.4, isPoor: true })
  })

  it('has a cell for each pair of groups in a large cluster', () => {
    const { by, names, cells } = linkMatrix(recordCluster('well', 100).report)
    expect([by, names.length, cells.length]).toEqual(['rack', 16, 16])
    expect(cells[1]?.[2]?.text).toMatch(/^1 to 2: \d\.\d\u00a0ms on average$/)
  })
})

describe('a route through a hub', () => {
  const route = {
    kind: 'through the hub shop-3',
    hub: 'shop-3',
    rttMs: null,
    usualRttMs: null,
    lost: null,
    problem: null,
    messagesPerS: 1,
    isPoor: false,
  }

  it('names its hub, and is not shown as missing or unmeasured', () => {
    const { nodes } = recordCluster('well', 6).report
    const { cells } = linkMatrix({ nodes, links: { 'shop-1': { 'shop-2': route } } })
    expect(cells[0]?.[1]).toMatchObject({
      isThroughHub: true,
      text: 'shop-1 to shop-2: through the hub shop-3',
    })
  })

  it('connects two groups of a large cluster', () => {
    const { nodes } = recordCluster('well', 100).report
    const [from = '', to = ''] = Object.keys(nodes)
    const { cells } = linkMatrix({ nodes, links: { [from]: { [to]: route } } })
    const routed = cells.flat().filter((cell) => cell?.isThroughHub)
    expect(routed.map((cell) => cell?.text)).toEqual([expect.stringMatching(/: through hubs$/)])
  })
})
