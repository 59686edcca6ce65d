/** Limits the garbage allocated per buffer. Larger buffers are rare and would flood the young generation. */
const bytesMax = 131_072
/** Extra garbage allocated for every buffer, because small packets arrive in large numbers. */
const pieceBytes = 1_024
/** Maximum size of one garbage array. From 128 KiB, V8 would use its costlier large-object space. */
const objectBytesMax = 65_536
const bytesPerElement = 8

/** Never read; storing the garbage keeps the JIT from optimizing the allocation away. */
const kept: { garbage: unknown } = { garbage: null }

/**
 * Keeps garbage collection of short-lived off-heap buffers, such as received packets, cheap. V8 frees them
 * when it collects their small owner objects. A full young generation triggers a scavenge of about 1 ms, but
 * off-heap growth alone triggers a full collection of 10 ms or more every few megabytes. So this allocates a
 * matching amount of young garbage.
 *
 * It makes the benchmarks `transport-quic-oneway-64k` and `streams-h2-oneway-64k` over a third faster. Half as
 * much garbage leaves many full collections, and more gains nothing. V8's flags would affect the whole process,
 * which belongs to the application.
 *
 * @param bytes size of the off-heap buffer that was just allocated
 */
export function paceCollections(bytes: number): void {
  let left = Math.min(bytes, bytesMax) + pieceBytes
  for (; left > objectBytesMax; left -= objectBytesMax) {
    kept.garbage = new Array(objectBytesMax / bytesPerElement)
  }
  kept.garbage = new Array(Math.ceil(left / bytesPerElement))
}
