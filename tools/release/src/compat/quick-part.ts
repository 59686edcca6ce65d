/**
 * The files of the last release that CI runs, within 90 CPU-seconds. They use much of the API, run on simulated
 * time or wait only for conditions, and need no system program but PostgreSQL.
 */
export const quickPart: readonly RegExp[] = [
  /^tests\/compatibility\/(options|security)\./,
  /^tests\/(admin\/admin-jobs|calls\/calls|jobs\/transactional-messages)\./,
  /^tests\/(middleware\/middleware|state\/jobs|topics\/calls)\./,
  /^packages\/messaging\/test\/(broadcast|contracts|request|send|service|streaming)\//,
  /^packages\/(jobs\/test\/engine|kernel\/test\/(contracts|options))\//,
  // A test in that file waits for its timeout.
  /^packages\/streams\/test\/driver\/(?!resuming)/,
  /^packages\/(admin|security)\/test\/core\//,
  /^packages\/adapters\/test\/rate-limit-libraries\./,
  /^packages\/discovery\/test\/registry-discovery\./,
  /^packages\/membership\/test\/driver\//,
  /^packages\/observability\/test\/core\/job-metrics\./,
  /^packages\/store\/test\/conformance\./,
  /^packages\/testkit\/test\/simulated-/,
  /^packages\/topology\/test\/core\/cohorts\./,
  /^packages\/transport\/test\/driver\/pool-(accepting|dialing|lifetime)\./,
  /^apps\/cli\/test\/call\./,
  /^docs\/test\/bullmq-equivalents\./,
  /^(README|docs\/guide\/(job-results|locks))\.md$/,
]
