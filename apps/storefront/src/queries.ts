import { query } from './database.ts'

export async function loadCart(user: string): Promise<string[]> {
  const rows = await query<{ sku: string }>('SELECT sku FROM cart_items WHERE customer = $1', user)
  return rows.map(({ sku }) => sku)
}

export const saveCartItem = (user: string, sku: string) =>
  query('INSERT INTO cart_items VALUES ($1, $2)', user, sku)

export const loadPrice = (sku: string) => query('SELECT cents FROM prices WHERE sku = $1', sku)

export const savePrice = (sku: string, cents: number) =>
  query('INSERT INTO prices VALUES ($1, $2) ON CONFLICT (sku) DO UPDATE SET cents = $2', sku, cents)

export const loadReceipts = (user: string) =>
  query('SELECT id, sku FROM receipts WHERE customer = $1', user)

export const saveReceiptOnce = (id: string, user: string, sku: string) =>
  query('INSERT INTO receipts VALUES ($1, $2, $3) ON CONFLICT DO NOTHING', id, user, sku)

export const loadReports = () => query('SELECT * FROM reports ORDER BY planned DESC LIMIT 365')

export const saveReportOnce = (plannedAt: Date) =>
  query(
    'INSERT INTO reports VALUES ($1, (SELECT count(*) FROM receipts)) ON CONFLICT DO NOTHING',
    plannedAt.toISOString(),
  )
