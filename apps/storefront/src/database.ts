/** The shop's own data, in the database that also holds its jobs. */
import pg from 'pg'

const schema = `
  CREATE TABLE IF NOT EXISTS prices (sku text PRIMARY KEY, cents integer NOT NULL);
  CREATE TABLE IF NOT EXISTS cart_items (customer text NOT NULL, sku text NOT NULL);
  CREATE TABLE IF NOT EXISTS receipts (id text PRIMARY KEY, customer text NOT NULL, sku text NOT NULL);
  CREATE TABLE IF NOT EXISTS reports (planned text PRIMARY KEY, orders integer NOT NULL);
  INSERT INTO prices VALUES ('tea', 450) ON CONFLICT DO NOTHING`

export const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL })
pool.on('error', (error) => console.error(error.message))

export async function query<Row>(text: string, ...values: (string | number)[]): Promise<Row[]> {
  return (await pool.query(text, values)).rows
}

// Concurrent CREATE TABLE statements conflict, even with IF NOT EXISTS.
export const createTables = () => pool.query(`SELECT pg_advisory_xact_lock(1); ${schema}`)
