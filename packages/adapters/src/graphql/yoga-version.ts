import { NodosumError } from 'nodosum'

/**
 * From 4.0 to 5.1, Yoga leaves the error of a subscription over server-sent events unhandled. An event target has no
 * other way to end a subscription, which it must do at a gap.
 *
 * @throws `CONFIG_INVALID` for those versions
 */
export function checkYogaVersion(): void {
  const version = installedVersion()
  if (!/^(4|5\.[01])\./.test(version)) return
  throw new NodosumError(
    'ERR_NODOSUM_CONFIG_INVALID',
    `createEventTarget: graphql-yoga ${version} ends the process when a subscription fails, as it does when a node crashes or closes; install graphql-yoga 5.2 or newer`,
  )
}

/** Empty in a bundle without `node_modules`, and in a program that uses only Yoga's pub/sub package. */
function installedVersion(): string {
  try {
    // Bundlers must not recognise the call, and `import.meta.url` is undefined in CommonJS output.
    const { createRequire } = process.getBuiltinModule('node:module')
    const load: NodeJS.Require = Reflect.apply(createRequire, null, [import.meta.url ?? __filename])
    return (load('graphql-yoga/package.json') as { version: string }).version
  } catch {
    return ''
  }
}
