import { type ModuleHooks, registerHooks } from 'node:module'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'

/** From now on, these specifiers resolve as they do for the packages of the checkout in `directory`. */
export function resolveToCheckout(directory: string, specifiers: readonly string[]): ModuleHooks {
  return registerHooks({
    resolve(specifier, context, next) {
      if (!specifiers.includes(specifier)) return next(specifier, context)
      // A package can import itself by name.
      const folder = specifier.startsWith('@nodosum/adapters/') ? 'adapters' : 'nodosum'
      const importer = join(directory, 'packages', folder, 'package.json')
      return next(specifier, { ...context, parentURL: pathToFileURL(importer).href })
    },
  })
}
