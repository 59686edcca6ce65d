export async function collect(stream: AsyncIterable<unknown>, items: unknown[]): Promise<true> {
  for await (const item of stream) items.push(item)
  return true
}
