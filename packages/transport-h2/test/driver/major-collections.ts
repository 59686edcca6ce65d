/**
 * Receives the given number of megabytes over one stream and prints the number of major GCs. Usage: `node
 * --expose-gc -C nodosum-source major-collections.ts <megabytes>`
 */
import { silentLogger } from '@nodosum/kernel'
import { systemScheduler } from '@nodosum/kernel/node'
import { createH2Transport } from '@nodosum/transport-h2'
import { majorCollections } from '../../../kernel/test/major-collections.ts'
import { makeCertificates } from '../../../transport/test/certificates.ts'

const bytesMax = Number(process.argv[2]) * 2 ** 20
const chunk = new Uint8Array(65_536)
const certificates = makeCertificates()

const node = (name: string) =>
  createH2Transport({
    host: '127.0.0.1',
    port: 0,
    credentials: certificates.issue(`spiffe://test/nodosum/shop/${name}`),
    verifyPeer: () => ({ nodeId: null, uri: '', fingerprint: '', notAfterMs: 0 }),
    scheduler: systemScheduler(),
    logger: silentLogger,
    options: {},
  })
let received = 0
let wanted = 0
let arrived = Promise.withResolvers<void>()
const { address } = await node('second').listen((connection) => {
  connection.onStream = (stream) => {
    stream.onData = (bytes) => {
      received += bytes.length
      if (received >= wanted) arrived.resolve()
    }
  }
})
const stream = (await node('first').connect(address)).openStream()

async function receive(bytes: number): Promise<void> {
  wanted += bytes
  arrived = Promise.withResolvers()
  for (let sent = 0; sent < bytes; sent += chunk.length) {
    if (stream.write(chunk)) continue
    await new Promise<void>((resolve) => {
      stream.onWritable = resolve
    })
  }
  await arrived.promise
}

await receive(2 ** 20)
const majors = await majorCollections(() => receive(bytesMax))
process.stdout.write(`${majors}\n`)
certificates.remove()
process.exit()
