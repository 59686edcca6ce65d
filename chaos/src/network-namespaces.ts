import { execFileSync } from 'node:child_process'
import { requireNamespaces } from '../../tools/test-support/src/system-programs.ts'

/** Two linked network namespaces with fault injection. */
export interface Network {
  /** The command that runs a program in the namespace of a side. */
  enter(side: number): readonly string[]
  hostOf(side: number, at: number): string
  /** Runs a command in a namespace, for example to configure its interface, `cable`. */
  configure(side: number, ...command: readonly string[]): string
  cable(side: number): string
  /** Drops all traffic between the sides. */
  split(): void
  /** Drops this share of all incoming packets, within a side too. */
  lose(share: number): void
  /** Ends the fault; returns how many packets it has dropped. */
  heal(): number
  remove(): void
}

const table = 'inet chaos'

function run(command: string, ...args: string[]): string {
  return execFileSync(command, args, { encoding: 'utf8', stdio: ['ignore', 'pipe', 'pipe'] })
}

/**
 * Creates the namespaces `<name>a` and `<name>b`.
 *
 * @param perSide addresses on each side
 * @throws without permission to create namespaces, or if `ip` or `nft` is missing
 */
export function makeNetwork(name: string, perSide: number): Network {
  requireNamespaces('joined networks')
  const sides = [`${name}a`, `${name}b`] as const
  const cable = (side: number): string => `v-${sides[side]}`
  const configure = (side: number, ...args: string[]): string =>
    run('ip', 'netns', 'exec', String(sides[side]), ...args)
  const remove = (): void => {
    for (const side of sides) {
      try {
        run('ip', 'netns', 'del', side)
      } catch {
        // The namespace does not exist.
      }
    }
  }
  const rules = (side: number, ...chains: string[]): void => {
    execFileSync('ip', ['netns', 'exec', String(sides[side]), 'nft', '-f', '-'], {
      input: `table ${table} {\n counter dropped { }\n${chains.join('\n')}\n}\n`,
      stdio: ['pipe', 'ignore', 'pipe'],
    })
  }
  const heal = (): number => {
    const counts = [0, 1].map((side) => {
      const counters = configure(side, 'nft', 'list', 'counters')
      configure(side, 'nft', 'flush', 'ruleset')
      return Number(/packets (\d+)/.exec(counters)?.[1] ?? 0)
    })
    return counts.reduce((sum, count) => sum + count, 0)
  }
  const chain = (hook: 'input' | 'output', rule: string): string =>
    ` chain ${hook} {\n  type filter hook ${hook} priority 0; policy accept;\n  ${rule}\n }`
  try {
    for (const side of sides) run('ip', 'netns', 'add', side)
    run(
      ...(['ip', 'link', 'add', cable(0), 'netns', sides[0], 'type', 'veth'] as const),
      ...['peer', 'name', cable(1), 'netns', sides[1]],
    )
    for (const side of [0, 1]) {
      configure(side, 'ip', 'link', 'set', 'lo', 'up')
      configure(side, 'ip', 'link', 'set', cable(side), 'up')
      for (let at = 0; at < perSide; at += 1) {
        configure(side, 'ip', 'addr', 'add', `${hostOf(side, at)}/16`, 'dev', cable(side))
      }
    }
  } catch (error) {
    remove()
    const said = (error as { stderr?: string }).stderr ?? (error as Error).message
    throw new Error(
      `no network namespaces: ${said.trim()}; they need root (CAP_SYS_ADMIN, CAP_NET_ADMIN), iproute2 and nftables`,
      { cause: error },
    )
  }
  return {
    enter: (side) => ['ip', 'netns', 'exec', String(sides[side])],
    hostOf,
    configure,
    cable,
    split: () => {
      for (const side of [0, 1]) {
        rules(
          side,
          chain('input', `iifname "${cable(side)}" counter name dropped drop`),
          chain('output', `oifname "${cable(side)}" counter name dropped drop`),
        )
      }
    },
    lose: (share) => {
      const rule = `numgen random mod 1000 < ${Math.round(share * 1_000)} counter name dropped drop`
      for (const side of [0, 1]) rules(side, chain('input', rule))
    },
    heal,
    remove,
  }
}

function hostOf(side: number, at: number): string {
  return `10.77.${side + 1}.${at + 1}`
}
