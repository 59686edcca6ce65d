/** The shop's own data: in PostgreSQL, or without DATABASE_URL in a SQLite file that all local instances share. */
import { mkdirSync } from 'node:fs'
import pg from 'pg'

type Query = <Row>(text: string, ...values: (string | number)[]) => Promise<Row[]>

const schema = `
  CREATE TABLE IF NOT EXISTS prices (sku text PRIMARY KEY, cents integer NOT NULL);
  CREATE TABLE IF NOT EXISTS cart_items (customer text NOT NULL, sku text NOT NULL);
  CREATE TABLE IF NOT EXISTS receipts (id text PRIMARY KEY, customer text NOT NULL, sku text NOT NULL);
  CREATE TABLE IF NOT EXISTS reports (planned text PRIMARY KEY, orders integer NOT NULL);
  INSERT INTO prices VALUES ('tea', 450) ON CONFLICT DO NOTHING`

const { DATABASE_URL } = process.env
export const pool = DATABASE_URL ? new pg.Pool({ connectionString: DATABASE_URL }) : null
export const query = pool ? openPostgres(pool) : await openSqlite()

export async function createTables(): Promise<void> {
  // Concurrent CREATE TABLE statements conflict, even with IF NOT EXISTS.
  await pool?.query(`SELECT pg_advisory_xact_lock(1); ${schema}`)
}

function openPostgres(client: pg.Pool): Query {
  client.on('error', (error) => console.error(error.message))
  return async (text, ...values) => (await client.query(text, values)).rows
}

async function openSqlite(): Promise<Query> {
  const { DatabaseSync } = await import('node:sqlite')
  mkdirSync('.nodosum', { recursive: true })
  const database = new DatabaseSync('.nodosum/storefront.db', { timeout: 10_000 })
  database.exec(schema)
  return async <Row>(text: string, ...values: (string | number)[]) => {
    const parameters = Object.fromEntries(values.map((value, index) => [`$${index + 1}`, value]))
    return database.prepare(text).all(parameters) as Row[]
  }
}
