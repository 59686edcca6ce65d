#!/usr/bin/env node
// Installs the workspace if necessary, then runs a command with the workspace's programs on the PATH.
// It has no dependencies, because it must run on a fresh clone. It is JavaScript, so that an old Node can
// get as far as the version check.
import { spawn, spawnSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { delimiter, dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'

const root = dirname(fileURLToPath(import.meta.url))
const modules = join(root, 'node_modules')
const bin = join(modules, '.bin')
const isWindows = process.platform === 'win32'
const stampFile = join(modules, '.nodosum-install')
const manifest = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'))
const pnpmVersion = manifest.devDependencies.pnpm
const print = (text) => process.stderr.write(`nodosum: ${text}\n`)

const oldestNode = Number.parseInt(manifest.engines.node.replace('>=', ''), 10)
if (Number.parseInt(process.versions.node, 10) < oldestNode) {
  process.stderr.write(`Nodosum needs Node ${oldestNode} or newer; this is ${process.version}\n`)
  process.exit(1)
}

/** The files that determine the result of an install. */
function manifests() {
  const parents = ['packages', 'apps', 'tools'].filter((name) => existsSync(join(root, name)))
  const folders = parents.flatMap((parent) =>
    readdirSync(join(root, parent)).map((name) => join(parent, name)),
  )
  return ['.', ...folders, 'benchmarks', 'chaos', 'docs', 'tests']
    .map((folder) => join(folder, 'package.json'))
    .concat('pnpm-lock.yaml', 'pnpm-workspace.yaml')
    .filter((file) => existsSync(join(root, file)))
    .sort()
}

function wantedStamp() {
  const hash = createHash('sha256').update(process.platform + process.arch)
  for (const file of manifests()) hash.update(file).update(readFileSync(join(root, file)))
  return hash.digest('hex')
}

function installIsCurrent(stamp) {
  return existsSync(stampFile) && readFileSync(stampFile, 'utf8') === stamp
}

/** Runs `work` under a lock: concurrent installs in one folder corrupt each other. */
function whileLocked(work) {
  const lock = join(root, '.nodosum', 'installing')
  const owner = join(lock, 'pid')
  mkdirSync(dirname(lock), { recursive: true })
  for (let waits = 0; ; waits++) {
    try {
      mkdirSync(lock)
      break
    } catch (error) {
      if (error.code !== 'EEXIST') throw error
    }
    if (waits === 0) print('waiting for another install in this folder')
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 200)
    // Remove the stale lock of a killed process. A lock without a pid file is stale after 10 s.
    const isOwned = existsSync(owner) ? isAlive(Number(readFileSync(owner, 'utf8'))) : waits < 50
    if (!isOwned) rmSync(lock, { recursive: true, force: true })
  }
  writeFileSync(owner, String(process.pid))
  const release = () => rmSync(lock, { recursive: true, force: true })
  process.once('exit', release)
  work()
  process.removeListener('exit', release)
  release()
}

function isAlive(pid) {
  try {
    process.kill(pid, 0)
    return true
  } catch (error) {
    return error.code === 'EPERM'
  }
}

/** Windows needs a shell for npm and the scripts in .bin, and Node.js does not quote for a shell. */
function invocation(program, args, options) {
  if (program === 'node') return [process.execPath, args, options]
  if (!isWindows) return [program, args, options]
  const quote = (word) => (/^[\w@=:./\\-]+$/.test(word) ? word : `"${word.replaceAll('"', '""')}"`)
  return [[program, ...args].map(quote).join(' '), [], { ...options, shell: true }]
}

function install(stamp) {
  print(`installing with pnpm ${pnpmVersion} (once, and after a change of dependencies)`)
  const started = Date.now()
  const pnpm = ['pnpm', 'install', '--frozen-lockfile', '--reporter=append-only']
  const result = spawnSync(
    ...invocation('npm', ['exec', '--yes', `--package=pnpm@${pnpmVersion}`, '--', ...pnpm], {
      cwd: root,
      stdio: ['ignore', 2, 2],
      env: { ...process.env, npm_config_node_options: '' },
    }),
  )
  if (result.status !== 0) {
    print(
      'the install failed; see the pnpm output above. It needs npm, access to the npm registry, ' +
        'and a pnpm-lock.yaml that matches the manifests.',
    )
    process.exit(result.status ?? 1)
  }
  writeFileSync(stampFile, stamp)
  print(`installed in ${((Date.now() - started) / 1000).toFixed(1)} s`)
}

const [command, ...commandArguments] = process.argv.slice(2)
const stamp = wantedStamp()
if (!installIsCurrent(stamp)) {
  whileLocked(() => {
    // The previous lock holder may have completed the install.
    if (!installIsCurrent(stamp)) install(stamp)
  })
}
if (command === undefined) process.exit(0)

for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) {
  // Register before spawning: an earlier signal would kill this process and orphan the command.
  process.on(signal, () => {
    // A terminal already sends SIGINT to the whole group; a supervisor signals only this process.
    if (signal !== 'SIGINT' || !process.stdin.isTTY) child.kill(signal)
  })
}
const PATH = [bin, process.env.PATH ?? ''].join(delimiter)
const options = { cwd: root, stdio: 'inherit', env: { ...process.env, PATH } }
const child = spawn(...invocation(command, commandArguments, options))
child.on('error', (error) => {
  print(`cannot run ${command}: ${error.message}`)
  process.exit(1)
})
child.on('exit', (code, signal) => {
  if (signal !== null) {
    process.removeAllListeners(signal)
    process.kill(process.pid, signal)
  } else process.exit(code ?? 1)
})
