import { PrismaPg } from '@prisma/adapter-pg'
import { getPrismaClient, type PrismaPromise, type Sql } from '@prisma/client/runtime/client'
import type { PoolConfig } from 'pg'

/** The subset of the generated Prisma client that these tests use. */
export interface PrismaClient {
  $queryRaw<T = unknown>(query: TemplateStringsArray | Sql, ...values: unknown[]): PrismaPromise<T>
  $transaction<Result>(
    work: (transaction: PrismaClient) => Promise<Result>,
    options: { maxWait: number; timeout: number },
  ): Promise<Result>
  $disconnect(): Promise<void>
}

/**
 * Builds the client for a schema without models. `prisma generate` emits the same call, but installing the
 * CLI would take 350 MB.
 */
export function prismaClient(connection: PoolConfig): PrismaClient {
  const Client = getPrismaClient({
    previewFeatures: [],
    clientVersion: '7.10.1',
    engineVersion: '',
    activeProvider: 'postgresql',
    inlineSchema: 'datasource db {\n  provider = "postgresql"\n}\n',
    runtimeDataModel: { models: {}, enums: {}, types: {} },
    parameterizationSchema: { strings: [], graph: 'AAAA' },
    compilerWasm: {
      getRuntime: () => import('@prisma/client/runtime/query_compiler_fast_bg.postgresql.mjs'),
      async getQueryCompilerWasmModule() {
        const { wasm } = await import(
          '@prisma/client/runtime/query_compiler_fast_bg.postgresql.wasm-base64.mjs'
        )
        return new WebAssembly.Module(Buffer.from(wasm, 'base64'))
      },
      importName: './query_compiler_fast_bg.js',
    },
  })
  return new Client({ adapter: new PrismaPg(connection) }) as unknown as PrismaClient
}
