import { connect } from 'node:net'
import { withoutTracing } from '@nodosum/kernel/node/internal'
import type { WatchPort } from '../core/port-state.ts'

/**
 * Opens a TCP connection and ends it without sending data. The operating system accepts the connection even
 * for a paused process, but only the process itself can close its side.
 */
export const watchTcpPort: WatchPort = ({ host, port }, onChange) => {
  const socket = withoutTracing(() => connect({ host, port }))
  socket.once('connect', () => {
    socket.end()
    onChange('accepted')
  })
  socket.once('end', () => onChange('answered'))
  socket.on('error', () => onChange('failed'))
  socket.resume().unref()
  return () => void socket.destroy()
}
