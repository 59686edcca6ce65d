/** The commands of `npm run chaos`. */
import { Command } from 'commander'
import { atomic } from './commands/atomic.ts'
import { attacks } from './commands/attacks.ts'
import { audit, cluster } from './commands/cluster.ts'
import { conformance } from './commands/conformance.ts'
import { delivery } from './commands/delivery.ts'
import { diskless } from './commands/diskless.ts'
import { exhaustion } from './commands/exhaustion.ts'
import { failover } from './commands/failover.ts'
import { flood } from './commands/flood.ts'
import { fuzz } from './commands/fuzz.ts'
import { jobModel } from './commands/job-model.ts'
import { load } from './commands/load.ts'
import { lockNames } from './commands/lock-names.ts'
import { locks } from './commands/locks.ts'
import { ordinaryDay } from './commands/ordinary-day.ts'
import { plainHttp } from './commands/plain-http.ts'
import { replacements } from './commands/replacements.ts'
import { soak } from './commands/soak.ts'
import { standstill } from './commands/standstill.ts'
import { stoppedReader } from './commands/stopped-reader.ts'
import { stored } from './commands/stored.ts'
import { transactions } from './commands/transactions.ts'
import { upgrade } from './commands/upgrade.ts'

export const chaos: Command = new Command('chaos').description(
  'Inject faults into clusters and check their guarantees.',
)
const commands = [
  conformance,
  standstill,
  stoppedReader,
  replacements,
  ordinaryDay,
  jobModel,
  upgrade,
  exhaustion,
  flood,
  fuzz,
  attacks,
  cluster,
  audit,
  delivery,
  stored,
  transactions,
  atomic,
  load,
  plainHttp,
  soak,
  locks,
  lockNames,
  diskless,
  failover,
]
for (const command of commands) chaos.addCommand(command)
