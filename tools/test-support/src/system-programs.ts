/** The system requirements of tests: programs, platform features, and permission to create namespaces. */
import { spawnSync } from 'node:child_process'
import { accessSync, constants, existsSync } from 'node:fs'
import { createRequire } from 'node:module'
import { delimiter, join } from 'node:path'

/** Every program that a test starts, with its Debian package. Add new ones here. */
const packageOf = {
  chromium: 'chromium',
  debootstrap: 'debootstrap',
  dnsmasq: 'dnsmasq-base',
  faketime: 'faketime',
  git: 'git',
  ip: 'iproute2',
  kubectl: 'kubernetes-client',
  mkfifo: 'coreutils',
  mount: 'mount',
  nft: 'nftables',
  nginx: 'nginx',
  openssl: 'openssl',
  /** Debian does not put the server binary on the PATH. */
  pg_ctlcluster: 'postgresql',
  pgbouncer: 'pgbouncer',
  pgrep: 'procps',
  prlimit: 'util-linux',
  prometheus: 'prometheus',
  promtool: 'prometheus',
  ps: 'procps',
  script: 'bsdutils',
  strace: 'strace',
  'systemd-analyze': 'systemd',
  tc: 'iproute2',
  tcpdump: 'tcpdump',
  unshare: 'util-linux',
} as const

/** Servers of other products, for benchmarks and guides. Only the release tier installs them. */
const packageOfPeer: Readonly<Record<string, string>> = {
  etcd: 'etcd-server',
  'nats-server': 'nats-server',
  'redis-server': 'redis-server',
}

export type SystemProgram = keyof typeof packageOf

/** What the fast tier may use: a clone implies Git, and Debian's PostgreSQL depends on OpenSSL. */
const fastPrograms: readonly SystemProgram[] = ['pg_ctlcluster', 'git', 'openssl']

type SystemAbility =
  | 'signals'
  | 'shell scripts as programs'
  | 'permissions and links of files'
  | 'facts in /proc'
  | 'loopback addresses beside 127.0.0.1'
  | 'error from getpeername after a reset'
  | 'binding of QUIC'
  | 'the program script of Linux'

/** Platform features, and whether this platform has them. */
const abilities: Readonly<Record<SystemAbility, boolean>> = {
  /** Signals that a process can handle, and SIGSTOP. */
  signals: process.platform !== 'win32',
  'shell scripts as programs': process.platform !== 'win32',
  'permissions and links of files': process.platform !== 'win32',
  'facts in /proc': existsSync('/proc/net/udp'),
  'loopback addresses beside 127.0.0.1': process.platform !== 'darwin',
  'error from getpeername after a reset': process.platform !== 'win32',
  'binding of QUIC': hasQuic(),
  /** `script` runs a command in a terminal. Its flags differ on other platforms. */
  'the program script of Linux': process.platform === 'linux',
}

/** Each kind of namespace, with `unshare` arguments that succeed if it is permitted. */
const probes = {
  /** An unprivileged network namespace. */
  network: ['--map-root-user', '--net', 'nft', 'add', 'table', 'inet', 'test'],
  /** An unprivileged mount namespace. */
  mounts: ['--map-root-user', '--mount', 'mount', '-t', 'tmpfs', 'none', '/tmp'],
  /** A PID namespace, whose first process is PID 1 as in a container. */
  processes: ['--map-root-user', '--pid', '--fork', '--mount-proc', 'true'],
  /** Linked network namespaces, which require root. */
  'joined networks': ['--net', '--mount', 'nft', 'add', 'table', 'inet', 'test'],
} as const

/** A system requirement is missing. Throwing this in a test skips the test. */
export class MissingFromSystem extends Error {
  override readonly name = 'MissingFromSystem'
}

/** @throws {MissingFromSystem} naming the missing programs and how to install them */
export function requirePrograms(...names: readonly SystemProgram[]): void {
  const extra = names.find((name) => !fastPrograms.includes(name))
  // Otherwise the test would pass here, and be skipped on a fresh machine.
  if (extra !== undefined && process.env.TEST_SUITE === 'fast') {
    throw new Error(`npm test does not install ${extra}: give this file the module tag "ci"`)
  }
  const missing = names.filter((name) => !isInstalled(name))
  if (missing.length === 0) return
  const packages = new Set(missing.map((name) => packageOf[name]))
  throw new MissingFromSystem(
    `${missing.join(' and ')} not found; on Debian: apt-get install ${[...packages].join(' ')}`,
  )
}

/** @throws {MissingFromSystem} on platforms without them, such as Windows */
export function requireAbilities(...names: readonly SystemAbility[]): void {
  const missing = names.filter((name) => !abilities[name])
  if (missing.length === 0) return
  const platform = `${process.platform} ${process.arch}`
  throw new MissingFromSystem(`${platform} has no ${missing.join(' and no ')}`)
}

function hasQuic(): boolean {
  const manifest = new URL('../../../packages/transport-quic/package.json', import.meta.url)
  try {
    createRequire(manifest).resolve(`@matrixai/quic-${process.platform}-${process.arch}`)
    return true
  } catch {
    return false
  }
}

/** @throws {MissingFromSystem} if this process may not create such namespaces */
export function requireNamespaces(kind: keyof typeof probes): void {
  requirePrograms('unshare')
  if (kind === 'mounts') requirePrograms('mount')
  else if (kind !== 'processes') requirePrograms('ip', 'nft')
  const { status, stderr } = spawnSync('unshare', probes[kind], { encoding: 'utf8' })
  if (status === 0) return
  throw new MissingFromSystem(
    `no permission for namespaces (${kind}); in a container: --privileged (${stderr.trim()})`,
  )
}

/** @throws {MissingFromSystem} when this process may not trace its children */
export function requireTracing(): void {
  requirePrograms('strace')
  const { status, stderr } = spawnSync('strace', ['--trace=none', 'true'], { encoding: 'utf8' })
  if (status === 0) return
  throw new MissingFromSystem(
    `no permission for ptrace; in a container: --cap-add SYS_PTRACE (${stderr.trim()})`,
  )
}

/** Debian packages of the programs that a tier needs and that are missing here. */
export function missingPackages(tier: 'fast' | 'ci' | 'release'): string[] {
  const fast = { pg_ctlcluster: packageOf.pg_ctlcluster }
  const all = Object.entries(
    { fast, ci: packageOf, release: { ...packageOf, ...packageOfPeer } }[tier],
  )
  return [...new Set(all.filter(([name]) => !isInstalled(name)).map(([, name]) => name))]
}

export function isInstalled(program: string): boolean {
  return pathOf(program) !== undefined
}

/** The full path of a program, for callers that do not search the PATH. */
export function pathOf(program: string): string | undefined {
  const name = process.platform === 'win32' ? `${program}.exe` : program
  const files = (process.env.PATH ?? '').split(delimiter).map((folder) => join(folder, name))
  return files.find((file) => {
    try {
      accessSync(file, constants.X_OK)
      return true
    } catch {
      return false
    }
  })
}
