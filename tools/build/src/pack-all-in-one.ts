/** `npm run pack:all-in-one`: packs Nodosum as one tarball, for installing without a registry or git. */
import { spawnSync } from 'node:child_process'
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { adapterPeers } from './adapter-entries.ts'

// `--built` packs the existing `dist`.
if (!process.argv.includes('--built')) await import('./all-in-one.ts')

const read = (file: string): Record<string, unknown> => JSON.parse(readFileSync(file, 'utf8'))
const { scripts, devDependencies, packageManager, private: _, ...manifest } = read('package.json')
const { name, version, engines } = read('packages/nodosum/package.json')
// Yarn's Plug'n'Play resolves only declared packages. Any version, because most users load no adapter.
manifest.peerDependencies = {
  ...(manifest.peerDependencies as object),
  ...Object.fromEntries(Object.keys(adapterPeers).map((peer) => [peer, '*'])),
}
manifest.peerDependenciesMeta = adapterPeers
const folder = mkdtempSync(join(tmpdir(), 'nodosum-all-in-one-'))
try {
  const text = JSON.stringify({ ...manifest, name, version, engines }, undefined, 2)
  writeFileSync(join(folder, 'package.json'), text)
  cpSync('dist', join(folder, 'dist'), { recursive: true })
  cpSync('LICENSE', join(folder, 'LICENSE'))
  cpSync('packages/nodosum/README.md', join(folder, 'README.md'))
  // On Windows, npm needs a shell, so the command contains no path that would have to be quoted.
  const { status } = spawnSync('npm pack --loglevel=error', {
    cwd: folder,
    stdio: 'inherit',
    shell: true,
  })
  const tarball = `${name}-${version}.tgz`
  if (status === 0) cpSync(join(folder, tarball), tarball)
  process.exitCode = status ?? 1
} finally {
  rmSync(folder, { recursive: true, force: true })
}
