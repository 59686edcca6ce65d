import { isError } from './any-realm.ts'
import { redactSecrets } from './redact-text.ts'
import { withoutStack } from './without-stack.ts'

const causesMax = 4

/**
 * Removes secrets from an error about configuration, and from its causes. It changes the error in place, because
 * programs match on its class and fields.
 */
export function removeSecrets<Thrown>(error: Thrown, causes: number = causesMax): Thrown {
  if (!isError(error)) return error
  for (const name of Object.getOwnPropertyNames(error)) {
    const value: unknown = Reflect.get(error, name)
    if (name === 'cause' && causes > 0) removeSecrets(value, causes - 1)
    if (typeof value === 'string') Reflect.set(error, name, redactSecrets(value))
  }
  return error
}

/** Creates an error of the same class with another message and no other fields, without running its constructor. */
export function bareCopy(error: Error, message: string): Error {
  const copy = withoutStack(() => new Error(message))
  // The getters of a DOMException, such as the reason of an aborted signal, throw for any other object.
  const isDom = Object.prototype.toString.call(error) === '[object DOMException]'
  if (!isDom) Object.setPrototypeOf(copy, Object.getPrototypeOf(error))
  // Under `--frozen-intrinsics` the copy has frames, whose objects may hold the original. Only an assignment frees them.
  copy.stack = ''
  defineOwn(copy, 'stack', stackWith(error, message))
  if (isDom || Object.hasOwn(error, 'name')) defineOwn(copy, 'name', error.name)
  return copy
}

/** Sets a field without calling a setter of the error's class. */
export function defineOwn(error: object, name: string, value: unknown, enumerable = false): void {
  Object.defineProperty(error, name, { value, enumerable, configurable: true, writable: true })
}

function stackWith({ name, message, stack }: Error, replacement: string): string | undefined {
  if (stack === undefined || message === replacement) return stack
  // A library may have changed the message since the stack was captured.
  const frames = stack.replace(message, '').match(/^ +at .*/gm) ?? []
  return [`${name}: ${replacement}`, ...frames].join('\n')
}
