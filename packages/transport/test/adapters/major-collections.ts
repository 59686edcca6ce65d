/**
 * Receives the given number of megabytes in datagrams and prints the number of major GCs. Usage: `node
 * --expose-gc -C nodosum-source major-collections.ts <megabytes>`
 */
import { createSocket } from 'node:dgram'
import { once } from 'node:events'
import { bindUdpPort } from '@nodosum/transport'
import { majorCollections } from '../../../kernel/test/major-collections.ts'

const bytesMax = Number(process.argv[2]) * 2 ** 20
const packet = Buffer.alloc(16_000, 0x41)
const perTurn = 8

const port = await bindUdpPort({ host: '127.0.0.1', port: 0 })
const socket = createSocket('udp4')
socket.connect(port.address.port, '127.0.0.1')
await once(socket, 'connect')

async function receive(bytes: number): Promise<void> {
  let received = 0
  const { promise, resolve } = Promise.withResolvers<void>()
  const send = (): void => {
    for (let sent = 0; sent < perTurn; sent += 1) socket.send(packet)
  }
  port.onQuic = (datagram) => {
    received += datagram.length
    if (received >= bytes) resolve()
    else if ((received / packet.length) % perTurn === 0) setImmediate(send)
  }
  send()
  await promise
}

await receive(2 ** 20)
const majors = await majorCollections(() => receive(bytesMax))
process.stdout.write(`${majors}\n`)
process.exit()
