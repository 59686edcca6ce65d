import { readFileSync } from 'node:fs'
import { describe, expect, it } from 'vitest'
import { requireNodeVersion } from '../src/config/node-version.ts'

describe('the version of Node.js', () => {
  it('is rejected below the minimum, with an error that names both versions', () => {
    for (const version of ['22.18.0', '24.21.0', '25.9.0']) {
      const words = `Nodosum needs Node 26 or newer; this is v${version}`
      expect(() => requireNodeVersion(version)).toThrow(words)
    }
  })

  it('is accepted at or above the minimum', () => {
    for (const version of ['26.0.0', '26.15.1', '27.0.0', '100.0.0']) {
      expect(() => requireNodeVersion(version)).not.toThrow()
    }
  })

  it('has the minimum that package.json declares', () => {
    const manifest = JSON.parse(readFileSync(new URL('../package.json', import.meta.url), 'utf8'))
    expect(manifest.engines.node).toBe('>=26')
  })
})
