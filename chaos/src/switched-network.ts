import { execFileSync } from 'node:child_process'
import { requireNamespaces } from '../../tools/test-support/src/system-programs.ts'

/** Packets that a firewall can block: all, UDP, or gossip, which differs from QUIC in its first byte. */
const packets = { all: '', udp: 'meta l4proto udp', gossip: 'meta l4proto udp @th,64,8 < 0x10' }
export type Packets = keyof typeof packets

/** Hosts in separate network namespaces, joined by a switch, with configurable firewalls. */
export interface SwitchedNetwork {
  /** The command that runs a program on a host. */
  enter(host: number): readonly string[]
  addressOf(host: number): string
  /**
   * Blocks packets from one host to another. The reverse direction stays open.
   *
   * @param verdict `reject` notifies the sender, as a closed port does
   */
  block(from: number, to: number, which?: Packets, verdict?: 'drop' | 'reject'): void
  /**
   * Leads a host's new IPv4 connections for one host to another, as a changed DNS record does. Earlier
   * connections and connection attempts keep their destination.
   */
  redirect(from: number, addressed: number, to: number): void
  /** Removes all blocks and redirections. */
  heal(): void
  remove(): void
}

const table = 'inet firewall'

function run(command: string, ...args: readonly string[]): void {
  execFileSync(command, args, { stdio: ['ignore', 'ignore', 'pipe'] })
}

/**
 * Creates the namespaces `<name>0`, `<name>1` and so on, and `<name>s` for the switch.
 *
 * @throws without permission to create namespaces, or if `ip` or `nft` is missing
 */
export function makeSwitchedNetwork(
  name: string,
  hosts: number,
  family: 'ip' | 'ip6' = 'ip',
): SwitchedNetwork {
  requireNamespaces('joined networks')
  const hub = `${name}s`
  const spaces = Array.from({ length: hosts }, (_, host) => `${name}${host}`)
  const inside = (space: string, ...command: readonly string[]): void =>
    run('ip', 'netns', 'exec', space, ...command)
  const addressOf = (host: number): string =>
    `${family === 'ip' ? '10.78.0.' : 'fd78::'}${host + 1}`
  const remove = (): void => {
    for (const space of [hub, ...spaces]) {
      try {
        run('ip', 'netns', 'del', space)
      } catch {
        // The namespace does not exist.
      }
    }
  }
  try {
    run('ip', 'netns', 'add', hub)
    inside(hub, 'ip', 'link', 'add', 'switch', 'type', 'bridge')
    inside(hub, 'ip', 'link', 'set', 'switch', 'up')
    for (const [host, space] of spaces.entries()) {
      const port = `port${host}`
      run('ip', 'netns', 'add', space)
      run('ip', 'link', 'add', port, 'netns', hub, 'type', 'veth', 'peer', 'eth0', 'netns', space)
      inside(hub, 'ip', 'link', 'set', port, 'master', 'switch', 'up')
      const address =
        family === 'ip' ? [`${addressOf(host)}/24`] : [`${addressOf(host)}/64`, 'nodad']
      inside(space, 'ip', 'addr', 'add', ...address, 'dev', 'eth0')
      for (const device of ['lo', 'eth0']) inside(space, 'ip', 'link', 'set', device, 'up')
    }
  } catch (error) {
    remove()
    const said = String((error as { stderr?: Buffer }).stderr ?? (error as Error).message)
    throw new Error(`no network namespaces: ${said.trim()}`, { cause: error })
  }
  return {
    enter: (host) => ['ip', 'netns', 'exec', String(spaces[host])],
    addressOf,
    block: (from, to, which = 'all', verdict = 'drop') => {
      const chain = `add table ${table}; add chain ${table} in { type filter hook input priority 0; }`
      const rule = `add rule ${table} in ${family} saddr ${addressOf(from)} ${packets[which]} ${verdict}`
      inside(String(spaces[to]), 'nft', `${chain}; ${rule}`)
    },
    redirect: (from, addressed, to) => {
      const chain =
        'add table ip moved; add chain ip moved out { type nat hook output priority -100; }'
      const rule = `insert rule ip moved out ip daddr ${addressOf(addressed)} dnat to ${addressOf(to)}`
      inside(String(spaces[from]), 'nft', `${chain}; ${rule}`)
    },
    heal: () => {
      for (const space of spaces) inside(space, 'nft', 'flush ruleset')
    },
    remove,
  }
}
