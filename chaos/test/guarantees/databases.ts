import { onePostgres } from '../../../tools/test-support/src/postgres-server.ts'

/** Returns a function that creates a database, so that no cluster inherits the jobs and leases of another. */
export function emptyDatabases() {
  const postgres = onePostgres()
  let databases = 0
  return async () => {
    const { pool, config } = await postgres()
    const database = `setup_${++databases}`
    await pool.query(`CREATE DATABASE ${database}`)
    return { ...config, database, max: 20 }
  }
}
