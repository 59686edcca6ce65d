import { firstPort, type Open, review, timeoutMs } from './endpoint.ts'
import { Invoice } from './invoice.ts'

export const open: Open = async ({ entry, index, host, secret, traffic }, onArrival) => {
  const { contract, createNode, message, request, topic }: typeof import('nodosum') = await import(
    entry
  )
  const billing = contract('billing', {
    review: request({ input: Invoice, output: Invoice }),
    file: message({ payload: Invoice }),
  })
  const { issued } = contract('invoices', { issued: topic({ key: ['region'], payload: Invoice }) })
  const key = { region: 'eu' }
  const node = await createNode({
    cluster: 'benchmark',
    nodeId: `node-${index}`,
    secret,
    listen: { host, port: firstPort + index },
    discovery: { seeds: [`${host}:${firstPort}`] },
    join: { alone: index === 0, timeoutMs: 2 * timeoutMs },
    logLevel: 'error',
    applications: [
      billing.implement({ review: (invoice) => review(invoice, traffic), file: onArrival }),
    ],
    ...traffic.options,
  })
  if (traffic.call === 'publish') await node.subscribe(issued, key, onArrival)
  return {
    isReady: () =>
      node.members().filter(({ state }) => state === 'alive').length >= traffic.processes,
    connections: () => node.metrics().connections.connections.length,
    request: (invoice, peer) =>
      node.request(
        billing.review,
        invoice,
        traffic.hasDefaults
          ? undefined
          : { to: `node-${peer}`, ...(!traffic.hasDefaultTimeout && { timeoutMs }) },
      ),
    message: (invoice, peer) => node.send(billing.file, invoice, { to: `node-${peer}` }),
    publish: (invoice) => node.publish(issued, key, invoice),
  }
}
