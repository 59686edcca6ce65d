import type { Implementation } from 'nodosum'
import { sampleCatalogue } from '../sample-data.ts'
import { catalog } from './contracts.ts'

/** Returns prices. Every process has the whole catalogue, so any of them can answer. */
export function catalogModule(): Implementation {
  const prices = new Map(sampleCatalogue().map(({ sku, priceCents }) => [sku, priceCents]))
  return catalog.implement({
    total: (lines) => {
      let totalCents = 0
      for (const { sku, quantity } of lines) {
        const price = prices.get(sku)
        if (price === undefined) throw catalog.total.error('UNKNOWN_PRODUCT', { sku })
        totalCents += price * quantity
      }
      return totalCents
    },
  })
}
