/** Preloaded by `releaseOptions`: resolves `nodosum` and its store to the release in CHAOS_RELEASE. */
import { resolveToCheckout } from './resolve-to-checkout.ts'

resolveToCheckout(process.env.CHAOS_RELEASE ?? '', ['nodosum', 'nodosum/state', '@nodosum/store'])
