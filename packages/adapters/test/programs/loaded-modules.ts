/** `loaded-modules.ts <specifier>` imports a module, and prints the URLs of all that it loaded. */
import { registerHooks } from 'node:module'

const urls: string[] = []
registerHooks({
  resolve: (specifier, context, next) => {
    const resolved = next(specifier, context)
    urls.push(resolved.url)
    return resolved
  },
})
await import(process.argv[2] ?? '')
process.stdout.write(JSON.stringify([...new Set(urls)]))
