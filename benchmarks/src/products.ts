import type { CaseResult } from './statistics.ts'

/** The display names of subjects, in the order of the chart and the table. */
const names: Readonly<Record<string, string>> = {
  h2: 'Nodosum, HTTP/2',
  quic: 'Nodosum, QUIC',
  grpc: 'gRPC, mTLS',
  'nats-tls': 'NATS, mTLS',
  nats: 'NATS, unencrypted',
  redis: 'Redis, unencrypted',
  moleculer: 'Moleculer, unencrypted',
  jetstream: 'NATS JetStream, mTLS',
  etcd: 'etcd, unencrypted, over HTTP',
  store: 'the store of Nodosum alone',
  'limit-h2': 'bare HTTP/2, mTLS',
  'limit-quic': 'bare QUIC, mTLS',
}

/** A product with its results by workload, such as `request-64`. */
export interface Product {
  readonly name: string
  readonly isOurs: boolean
  readonly results: ReadonlyMap<string, CaseResult>
}

export function productsOf(cases: readonly CaseResult[]): Product[] {
  return Object.entries(names)
    .map(([subject, name]) => {
      const works = [
        'oneway',
        'request-1',
        'request-64',
        'latency',
        'stored-64',
        'lock-64',
      ].flatMap((work) => {
        const result = cases.find((one) => one.case === `${subject}-${work}`)
        return result === undefined ? [] : ([[work, result]] as const)
      })
      return { name, isOurs: name.startsWith('Nodosum'), results: new Map(works) }
    })
    .filter(({ results }) => results.size > 0)
}
