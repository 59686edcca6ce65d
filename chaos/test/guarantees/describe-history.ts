import { describe, it } from 'vitest'
import { requireAbilities } from '../../../tools/test-support/src/system-programs.ts'
import { useVirtualClock } from './clock.ts'
import { Cluster } from './cluster.ts'
import { emptyDatabases } from './databases.ts'
import { guaranteesOf } from './guarantees.ts'
import { appliesTo, knownFailures } from './known-failures.ts'
import { type History, SetupRun } from './run-setup.ts'
import { ciSetups, nameOf, type Setup, setups } from './setups.ts'
import { assertExpectedFailures } from './verdict.ts'

/** The first test of a set-up runs all of it. Each failing guarantee waits for its timeout. */
const timeout = 600_000

/** Declares the tests of all set-ups with this history. */
export function describeHistory(historyName: Setup['history'], history: History): void {
  const createDatabase = emptyDatabases()

  async function run(setup: Setup) {
    if (setup.path === 'QUIC') requireAbilities('binding of QUIC')
    const database = setup.store === 'PostgreSQL' ? await createDatabase() : null
    using _clock = useVirtualClock()
    const cluster = new Cluster(setup, database)
    try {
      return await new SetupRun(cluster).run(history)
    } finally {
      await cluster.close()
    }
  }

  for (const setup of setups.filter((one) => one.history === historyName)) {
    const tags = ciSetups.includes(setup) ? [] : ['release']
    describe(nameOf(setup), { timeout, tags }, () => {
      let running: ReturnType<typeof run> | undefined
      const failures = () => (running ??= run(setup))

      it('is the set-up that it claims to be', async () => void (await failures()))

      for (const { name, rejection } of guaranteesOf(setup)) {
        const known = knownFailures.find((one) => one.guarantee === name && appliesTo(one, setup))
        const code = rejection?.(setup)?.code
        const prefix = known ? 'known failure: ' : code ? `rejected with ${code}: ` : ''
        it(prefix + name, async () =>
          assertExpectedFailures((await failures()).get(name) ?? [], known),
        )
      }
    })
  }
}
