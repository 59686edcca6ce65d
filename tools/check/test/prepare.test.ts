import { type SpawnSyncReturns, spawnSync } from 'node:child_process'
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { describe, expect, it, onTestFinished } from 'vitest'

const prepare = join(import.meta.dirname, '../../build/prepare.mjs')

/** A clone in which npm has installed the devDependencies, with a fake pnpm and a fake build. */
function clone(nodeRange = '>=26'): string {
  const root = mkdtempSync(join(tmpdir(), 'nodosum prepare-'))
  onTestFinished(() => rmSync(root, { recursive: true, force: true }))
  const files = {
    'package.json': JSON.stringify({
      engines: { node: nodeRange },
      devDependencies: { pnpm: '12.21.0' },
    }),
    'node_modules/.package-lock.json': '{}',
    'npm.cjs': `
      const fs = require('node:fs')
      fs.mkdirSync('node_modules')
      fs.mkdirSync('node_modules/.pnpm')`,
    'tools/build/src/all-in-one.ts': `
      const fs = require('node:fs')
      fs.accessSync('node_modules/.pnpm')
      fs.mkdirSync('dist')
      fs.writeFileSync('dist/index.js', 'built')`,
  }
  for (const [file, text] of Object.entries(files)) {
    mkdirSync(dirname(join(root, file)), { recursive: true })
    writeFileSync(join(root, file), text)
  }
  return root
}

function run(root: string, gitUrl: string | undefined): SpawnSyncReturns<string> {
  const env = {
    ...process.env,
    npm_package_resolved: gitUrl,
    npm_node_execpath: process.execPath,
    npm_execpath: join(root, 'npm.cjs'),
  }
  return spawnSync(process.execPath, [prepare], { cwd: root, env, encoding: 'utf8' })
}

describe('prepare.mjs', () => {
  it('builds a git install with pnpm in place of the packages that npm has installed', () => {
    const root = clone()
    expect(run(root, 'git+file:///clone').status).toBe(0)
    expect(readFileSync(join(root, 'dist/index.js'), 'utf8')).toBe('built')
  })

  it('names the version it needs on an older Node', () => {
    const { status, stderr } = run(clone('>=100'), 'git+file:///clone')
    expect(stderr).toBe(`Nodosum needs Node 100 or newer; this is ${process.version}\n`)
    expect(status).toBe(1)
  })

  it('fails the install if the build fails', () => {
    const root = clone()
    writeFileSync(join(root, 'tools/build/src/all-in-one.ts'), 'process.exit(3)')
    expect(run(root, 'git+file:///clone').status).toBe(3)
  })

  it('builds nothing when the workspace itself is installed', () => {
    const root = clone()
    expect(run(root, undefined).status).toBe(0)
    expect(existsSync(join(root, 'dist'))).toBe(false)
  })
})
