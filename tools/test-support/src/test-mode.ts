/** What the environment selects for a test run. CONTRIBUTING.md describes the variables. */

export const isLongRun: boolean = process.env.TEST_LONG === '1'

/** Chooses the size of a statistical run. The short form must still inject every kind of fault. */
export function sized<Size>(sizes: { readonly short: Size; readonly long: Size }): Size {
  return isLongRun ? sizes.long : sizes.short
}

/**
 * The Node.js flags with which a child process finds the workspace's packages. The build loads in less than
 * half the time of the sources, but only the test command knows that it is up to date.
 */
export const packageFlags: readonly string[] =
  process.env.TEST_BUILT === '1' ? [] : ['--conditions=nodosum-source']
