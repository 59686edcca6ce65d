import type { ScheduleRegister } from '../../src/schedules/ports.ts'
import type { State } from '../../src/schedules/state.ts'

export function memoryRegister(initial?: State): ScheduleRegister<State> {
  let stored = { version: 0, value: initial }
  return {
    get: async () => stored,
    compareAndSet: async (version, value) => {
      const isSet = version === stored.version
      if (isSet) stored = { version: version + 1, value }
      return { isSet, ...stored }
    },
  }
}
