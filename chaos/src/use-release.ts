/** Preloaded by `releaseOptions`: resolves `nodosum` and its store to the release in CHAOS_RELEASE. */
import { registerHooks } from 'node:module'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'

// A package can import itself by name.
const importer = join(process.env.CHAOS_RELEASE ?? '', 'packages/nodosum/package.json')
const parentURL = pathToFileURL(importer).href

registerHooks({
  resolve: (specifier, context, next) =>
    next(
      specifier,
      ['nodosum', 'nodosum/state', '@nodosum/store'].includes(specifier)
        ? { ...context, parentURL }
        : context,
    ),
})
