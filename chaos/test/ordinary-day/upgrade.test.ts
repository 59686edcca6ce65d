// @module-tag alone
import { rmSync } from 'node:fs'
import { expect, it } from 'vitest'
import {
  requireAbilities,
  requirePrograms,
} from '../../../tools/test-support/src/system-programs.ts'
import { type Finding, formatFinding } from '../../src/ordinary-day/judge.ts'
import type { Backlog } from '../../src/ordinary-day/plan.ts'
import { runRealDay } from '../../src/ordinary-day/real-day.ts'
import { buildRelease, fourthRelease, releasesFrom } from '../../src/releases.ts'

/**
 * The fourth release drops what still waits after its drain notice. Each of its drains therefore loses about the
 * same part of this backlog, whatever the timing, and the upgrade has half as many of those drains.
 */
const backlog: Backlog = { kind: 'message', isNamed: true, isOutgoing: false, workMs: 3_000 }

async function deployInTurn(
  first: string,
  ...next: (string | null)[]
): Promise<readonly Finding[]> {
  const backlogs = [backlog, backlog, backlog]
  const { findings, directory } = await runRealDay({
    replicas: backlogs.length,
    release: first,
    events: next.map((release) => ({
      kind: 'deploy',
      afterMs: 2_000,
      starts: 'before',
      backlogs,
      release,
    })),
  })
  rmSync(directory, { recursive: true, force: true })
  return findings
}

function total(findings: readonly Finding[], kinds = /./): number {
  return findings.reduce((sum, { kind, count }) => sum + (kinds.test(kind) ? count : 0), 0)
}

/** Few calls meet a drain, and by chance, so losses may differ by three standard deviations of the difference between two Poisson counts. */
function withNoise(expected: number, observed: number): number {
  return expected + 3 * Math.sqrt(expected + observed)
}

it.for(releasesFrom(fourthRelease))(
  'a rolling upgrade from %s and back loses no more than deploys of that release alone',
  {
    timeout: 900_000,
  },
  async (release) => {
    requirePrograms('pg_ctlcluster')
    requireAbilities('signals')
    const old = buildRelease(release)
    const alone = await deployInTurn(old, old, old)
    const mixed = await deployInTurn(old, null, old)
    const report = [
      'alone:',
      ...alone.map(formatFinding),
      'mixed:',
      ...mixed.map(formatFinding),
    ].join('\n')

    expect(total(alone, /a process failed/), report).toBe(0)
    expect(
      total(
        mixed,
        /a process failed|twice|wrong|never ended|keyed state|lock|token|tick|schedule|^job.*lost/,
      ),
      report,
    ).toBe(0)
    // For the fourth release, halfway between the expected half and equal losses, so that chance decides neither case.
    const lossesMax =
      release === fourthRelease ? 0.75 * total(alone) : withNoise(total(alone), total(mixed))
    expect(total(mixed), report).toBeLessThanOrEqual(lossesMax)

    // The backlogs must not hide the other calls.
    const others = (findings: readonly Finding[]): number =>
      total(findings) - total(findings, /backlog/)
    expect(others(mixed), report).toBeLessThanOrEqual(withNoise(others(alone), others(mixed)))
  },
)
