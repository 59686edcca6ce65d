/** The files that CI runs. They use much of the API, and none of them waits for a listed failure to time out. */
export const quickPart: readonly RegExp[] = [
  /^packages\/nodosum\/test\/(compatibility\/|(calls|contracts|environment|transactions)\.)/,
  /^packages\/nodosum\/test\/diagnosis\/validate-configuration\./,
  /^packages\/messaging\/test\/(broadcast\/broadcast|driver\/outcomes|\w+\/requests)\./,
  /^apps\/cli\/test\/dead-letters\./,
  /^apps\/bazaar\/test\/shop-processes\./,
  /^(README|docs\/guide\/(requests|jobs|locks))\.md$/,
]
