/** Preloaded into the CLI as a stand-in for Windows, which reports a killed process as exit code 1 without a signal. */
import { ChildProcess } from 'node:child_process'

Object.defineProperty(process, 'platform', { value: 'win32' })
const { emit } = ChildProcess.prototype
ChildProcess.prototype.emit = function (this: ChildProcess, event: string, ...values: unknown[]) {
  const isKilled = (event === 'exit' || event === 'close') && values[1] !== null
  return Reflect.apply(emit, this, [event, ...(isKilled ? [1, null] : values)]) as boolean
}
