import { Socket } from 'node:net'
import { onTestFinished, vi } from 'vitest'

/** Makes this process's TCP dials fail, so that links of `auto` start on QUIC. Returns a function that ends this. */
export function failTcpDials(): () => void {
  const spy = vi.spyOn(Socket.prototype, 'connect').mockImplementation(function (this: Socket) {
    return this.destroy(Object.assign(new Error('no route'), { code: 'EHOSTUNREACH' }))
  })
  const restore = (): void => spy.mockRestore()
  onTestFinished(restore)
  return restore
}
