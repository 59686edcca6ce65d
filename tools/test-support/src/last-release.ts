/** The commit that the upgrade and rollback tests start from, and the baseline of the benchmarks. */
export const lastRelease = '669b96c8'
