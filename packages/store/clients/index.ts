/** The client libraries in the forms that docs/guide/outbox.md shows. No library's own object needs a cast. */
import { MikroORM } from '@mikro-orm/postgresql'
import { defineContract, postgres15, postgresDriver } from '@prisma/orm-postgres/contract-builder'
import prisma8 from '@prisma/orm-postgres/runtime'
import { sql as drizzleSql } from 'drizzle-orm'
import { drizzle } from 'drizzle-orm/node-postgres'
import { drizzle as drizzleOnPostgresJs } from 'drizzle-orm/postgres-js'
import knex, { type Knex } from 'knex'
import {
  CamelCasePlugin,
  Kysely,
  type KyselyPlugin,
  sql as kyselySql,
  ParseJSONResultsPlugin,
  PostgresDialect,
} from 'kysely'
import pg from 'pg'
import postgres from 'postgres'
import { Sequelize, type Transaction } from 'sequelize'
import { DataSource, type EntityManager } from 'typeorm'
import type { DatabaseClient } from '../src/index.ts'
import type { Connection, Library, LibraryOpener } from '../test/postgres-library.ts'
import { type PrismaClient, prismaClient } from './prisma-client.ts'

const max = 4

/** Turns a library's client or transaction into the value that is passed to Nodosum. */
type Wrap<Client> = (client: Client) => DatabaseClient
const asIs = (client: DatabaseClient): DatabaseClient => client

function openPg(
  connection: Connection,
  config: pg.PoolConfig = {},
  wrap: Wrap<pg.Pool | pg.PoolClient> = asIs,
): Library {
  const pool = new pg.Pool({ max, ...connection, ...config })
  return {
    client: wrap(pool),
    async inTransaction(work) {
      const client = await pool.connect()
      try {
        await client.query('BEGIN')
        const result = await work(wrap(client))
        await client.query('COMMIT')
        return result
      } catch (error) {
        await client.query('ROLLBACK')
        throw error
      } finally {
        client.release()
      }
    },
    close: () => pool.end(),
  }
}

function parsing(type: number, parse: (text: string) => unknown): pg.PoolConfig {
  const types = new pg.TypeOverrides()
  types.setTypeParser(type, parse)
  return { types }
}

function postgresJs({ user, ...connection }: Connection, options = {}): postgres.Sql {
  return postgres({
    ...{ max, ...connection, ...options, username: user },
    // PgBouncer may use a different connection for each transaction, which breaks prepared statements and
    // loses the replies to pipelined queries.
    ...{ prepare: false, max_pipeline: 1 },
    onnotice: () => undefined,
  })
}

function openPostgresJs(connection: Connection, options = {}): Library {
  const sql = postgresJs(connection, options)
  return {
    client: sql,
    inTransaction: (work) => sql.begin(work) as ReturnType<typeof work>,
    close: () => sql.end(),
  }
}

function openDrizzle(
  connection: Connection,
  wrap: Wrap<Omit<ReturnType<typeof drizzle>, '$client'>> = asIs,
): Library {
  const pool = new pg.Pool({ max, ...connection })
  const db = drizzle({ client: pool })
  return {
    client: wrap(db),
    inTransaction: (work) => db.transaction((tx) => work(wrap(tx))),
    close: () => pool.end(),
  }
}

function openKysely(
  connection: Connection,
  plugins: KyselyPlugin[] = [],
  wrap: Wrap<Kysely<unknown>> = asIs,
): Library {
  const pool = new pg.Pool({ max, ...connection })
  const db = new Kysely<unknown>({ dialect: new PostgresDialect({ pool }), plugins })
  return {
    client: wrap(db),
    inTransaction: (work) => db.transaction().execute((trx) => work(wrap(trx))),
    close: () => db.destroy(),
  }
}

const wrapKysely: Wrap<Kysely<unknown>> =
  (db) =>
  (text, ...values) =>
    kyselySql(text, ...values).execute(db)

function openKnex(
  connection: Connection,
  config: Knex.Config = {},
  wrap: Wrap<Knex | Knex.Transaction> = asIs,
): Library {
  const log = { warn: () => undefined }
  // Knex changes the object that it is given.
  const db = knex({
    client: 'pg',
    connection: { ...connection },
    pool: { min: 0, max: connection.max ?? max },
    log,
    ...config,
  })
  return {
    client: wrap(db),
    inTransaction: (work) => db.transaction((trx) => work(wrap(trx))),
    close: () => db.destroy(),
  }
}

function openPrisma(connection: Connection, wrap: Wrap<PrismaClient> = asIs): Library {
  const prisma = prismaClient({ max, ...connection })
  // The defaults of 2 and 5 s are too short for a busy test machine.
  const patient = { maxWait: 60_000, timeout: 60_000 }
  return {
    client: wrap(prisma),
    inTransaction: (work) => prisma.$transaction((tx) => work(wrap(tx)), patient),
    close: () => prisma.$disconnect(),
  }
}

function openPrisma8(connection: Connection, options: { cursor?: object } = {}): Library {
  const pool = new pg.Pool({ max, ...connection }).on('error', () => undefined)
  const requiredCapabilities = [...postgres15, ...postgresDriver]
  const contract = defineContract({ requiredCapabilities }, () => ({ models: {} }))
  const db = prisma8({ contract, pg: pool, verifyContractSignature: false, ...options })
  return {
    client: db,
    inTransaction: (work) => db.transaction(work, { timeout: null }),
    close: () => db.close().then(() => pool.end()),
  }
}

async function openTypeOrm(
  { user, ...connection }: Connection,
  wrap: Wrap<DataSource | EntityManager> = asIs,
): Promise<Library> {
  const dataSource = new DataSource({
    type: 'postgres',
    ...connection,
    username: user,
    poolSize: connection.max ?? max,
  })
  await dataSource.initialize()
  return {
    client: wrap(dataSource),
    inTransaction: (work) => dataSource.transaction((manager) => work(wrap(manager))),
    close: () => dataSource.destroy(),
  }
}

async function openMikroOrm({
  database,
  max: size = max,
  ...connection
}: Connection): Promise<Library> {
  const orm = await MikroORM.init({
    ...connection,
    dbName: database,
    pool: { max: size },
    entities: [],
    discovery: { warnWhenNoEntities: false },
  })
  await orm.connect()
  return {
    client: orm.em.getKysely(),
    inTransaction: (work) => orm.em.fork().transactional((em) => work(em.getTransactionContext())),
    close: () => orm.close(),
  }
}

function openSequelize(
  { user, ...connection }: Connection,
  wrap = (sequelize: Sequelize, transaction?: Transaction): DatabaseClient =>
    transaction ?? sequelize,
): Library {
  const options = {
    ...connection,
    username: user,
    pool: { max: connection.max ?? max },
    logging: false,
  }
  const sequelize = new Sequelize({ dialect: 'postgres', dialectModule: pg, ...options })
  return {
    client: wrap(sequelize),
    inTransaction: (work) => sequelize.transaction((one) => work(wrap(sequelize, one))),
    close: () => sequelize.close(),
  }
}

function inCamelCase(row: object): object {
  const rename = (name: string) => name.replace(/_(.)/g, (_, first) => first.toUpperCase())
  return Object.fromEntries(Object.entries(row).map(([name, value]) => [rename(name), value]))
}

export const libraries: Readonly<Record<string, LibraryOpener>> = {
  pg: openPg,
  'postgres.js': openPostgresJs,
  Drizzle: openDrizzle,
  Kysely: openKysely,
  Knex: openKnex,
  Prisma: openPrisma,
  'Prisma 8': openPrisma8,
  TypeORM: openTypeOrm,
  Sequelize: openSequelize,
  MikroORM: openMikroOrm,

  'Drizzle on postgres.js'(connection) {
    const db = drizzleOnPostgresJs({ client: postgresJs(connection) })
    return {
      client: db,
      inTransaction: (work) => db.transaction(work),
      close: () => db.$client.end(),
    }
  },
  'a TypeORM query runner': (connection) =>
    openTypeOrm(connection, (db) =>
      db instanceof DataSource ? db.manager : (db.queryRunner ?? db),
    ),
  'Prisma 8 with cursors': (connection) => openPrisma8(connection, { cursor: {} }),
  'pg with BigInt': (connection) => openPg(connection, parsing(pg.types.builtins.INT8, BigInt)),
  'postgres.js with camel case': (connection) =>
    openPostgresJs(connection, { transform: postgres.camel }),
  'Kysely with plugins': (connection) =>
    openKysely(connection, [new CamelCasePlugin(), new ParseJSONResultsPlugin()]),
  'Knex with camel case': (connection) =>
    openKnex(connection, { postProcessResponse: (result) => result?.rows?.map(inCamelCase) }),

  'a Drizzle wrapper': (connection) =>
    openDrizzle(
      connection,
      (db) =>
        (text, ...values) =>
          db.execute(drizzleSql(text, ...values)),
    ),
  'a Kysely wrapper': (connection) => openKysely(connection, [new CamelCasePlugin()], wrapKysely),
  'a Prisma wrapper': (connection) =>
    openPrisma(
      connection,
      (db) =>
        (text, ...values) =>
          db.$queryRaw(text, ...values),
    ),
  'a Knex wrapper': (connection) =>
    openKnex(connection, {}, (db) => ({
      query: (text, values) => db.raw(text.replace(/\$\d+/g, '?'), values as Knex.RawBinding[]),
    })),
  'a TypeORM wrapper': (connection) =>
    openTypeOrm(connection, (db) => ({ query: (text, values) => db.query(text, values) })),
  'a Sequelize wrapper': (connection) =>
    openSequelize(connection, (sequelize, transaction) => ({
      query: (text, bind) => sequelize.query(text, { bind, transaction }),
    })),

  'a Kysely wrapper that parses JSON': (connection) =>
    openKysely(connection, [new ParseJSONResultsPlugin()], wrapKysely),
  'pg with bytea as text': (connection) =>
    openPg(connection, parsing(pg.types.builtins.BYTEA, String)),
  'pg with bigint in 32 bits': (connection) =>
    openPg(
      connection,
      parsing(pg.types.builtins.INT8, (text) => Number(text) | 0),
    ),
  'pg with rows as arrays': (connection) =>
    openPg(connection, {}, (db) => ({
      query: (text, values) => db.query({ text, values, rowMode: 'array' }),
    })),
  'Knex with only the first row': (connection) =>
    openKnex(connection, { postProcessResponse: (result) => result?.rows?.slice(0, 1) }),
}
