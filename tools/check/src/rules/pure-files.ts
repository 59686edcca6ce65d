const pureFolders =
  /^(packages\/[^/]+\/src\/(core|wire)|packages\/kernel\/src\/contracts|chaos\/src\/fault-proxy\/core)\/.*\.ts$/

/** Messaging is grouped by feature, so its pure files have no folder of their own. */
const ofMessaging = [
  'base/call-table.ts',
  'base/calling-handler.ts',
  'base/limit.ts',
  'base/retry-rule.ts',
  'base/target.ts',
  'idempotency/idempotency-cache.ts',
  'overload/broadcast-budget.ts',
  'overload/memory-budget.ts',
  'policy/budgets.ts',
  'routing/nearest.ts',
  'routing/rendezvous.ts',
  'stats/application-traffic.ts',
  'stats/delivery-ledger.ts',
  'stats/joined-tracing.ts',
  'stats/oldest-requests.ts',
  'stats/rolling-counts.ts',
  'stats/slowest-calls.ts',
].map((file) => `packages/messaging/src/${file}`)

/** Whether the file must do without I/O, clocks and randomness. */
export function isPure(file: string): boolean {
  return pureFolders.test(file) || ofMessaging.includes(file)
}
