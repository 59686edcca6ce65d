/** A node without the facade. Arguments: CA directory, node id, and for a client the server's port. */

import { openMessaging } from '@nodosum/messaging'
import { developmentTls } from '@nodosum/security'
import { openSessions } from '@nodosum/streams'
import { createH2Transport } from '@nodosum/transport-h2'

const [directory = '', nodeId = '', port] = process.argv.slice(2)
const host = '127.0.0.1'
const tls = await developmentTls({ cluster: 'shop', nodeId, directory })
const transport = createH2Transport({ host, port: 0, ...tls })
const peers = Object.fromEntries(port ? [['server', { host, port: Number(port) }]] : [])
const sessions = await openSessions({ cluster: 'shop', nodeId, transport, peers })
const messaging = openMessaging({ sessions })
const echo = messaging.application('echo')

if (port === undefined) {
  echo.onRequest((payload, { from }) => ({ payload, from, pid: process.pid }))
  process.stdin.resume().on('end', () => void messaging.close())
  process.stdout.write(String(sessions.address.port))
} else {
  process.stdout.write(JSON.stringify(await echo.request('server', 'tea')))
  await messaging.close()
}
