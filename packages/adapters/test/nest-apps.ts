/** What the tests of the NestJS module share. */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { ModuleMetadata, Type } from '@nestjs/common'
import { Test, type TestingModuleBuilder } from '@nestjs/testing'
import {
  type Contract,
  contract,
  type JobDefinition,
  job,
  type Schema,
  type TopicDefinition,
  topic,
} from 'nodosum'
import { onTestFinished } from 'vitest'
import { z } from 'zod'
import {
  NodosumModule,
  type NodosumModuleOptions,
  NodosumNode,
  Process,
  Processor,
} from '../src/nestjs.ts'

export const mail: Contract<{
  send: JobDefinition<z.ZodString, z.ZodString, Schema<never>>
  sent: TopicDefinition<'tenant', z.ZodString>
}> = contract('mail', {
  send: job({ payload: z.string(), result: z.string(), attempts: 1 }),
  sent: topic({ key: ['tenant'], payload: z.string() }),
})

/** Node.js has no decorator syntax. These are the arguments that TypeScript passes, with their types. */
export function method<T extends object, K extends keyof T & string>(
  type: Type<T>,
  name: K,
): [T, K, TypedPropertyDescriptor<T[K]>] {
  return [type.prototype, name, Object.getOwnPropertyDescriptor(type.prototype, name) ?? {}]
}

export function mailer(
  run: (to: string) => string | Promise<string> = (to) => `sent to ${to}`,
): Type<{ send(to: string): string | Promise<string> }> {
  class Mailer {
    send(to: string) {
      return run(to)
    }
  }
  Process(mail.send)(...method(Mailer, 'send'))
  Processor(mail)(Mailer)
  return Mailer
}

export function testing({ imports = [], ...metadata }: ModuleMetadata): TestingModuleBuilder {
  return Test.createTestingModule({
    ...metadata,
    imports: [...imports, NodosumModule.forTesting()],
  })
}

export async function start(builder: TestingModuleBuilder): Promise<NodosumNode> {
  const app = await builder.compile()
  await app.init().catch(async (error: unknown) => {
    // Nest 10 rejects with the error of the bootstrap once more.
    await app.close().catch(() => undefined)
    throw error
  })
  onTestFinished(() => app.close())
  return app.get(NodosumNode)
}

export async function send(node: NodosumNode, to: string): Promise<string> {
  return node.jobs.result(mail.send, (await node.enqueue(mail.send, to)).id)
}

export function realNode(): NodosumModuleOptions {
  const folder = mkdtempSync(join(tmpdir(), 'nodosum-nest-'))
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }))
  return {
    cluster: 'nest',
    profile: 'development',
    developmentDirectory: folder,
    dataDirectory: join(folder, 'data'),
    env: {},
  }
}
