import type { Node, Register } from 'nodosum'
import { expectTypeOf, it } from 'vitest'

type ValueOf<R extends Register> = Awaited<ReturnType<R['get']>>['value']

it('node.register<T> types the values that are read and written', () => {
  const typed = (node: Node) => node.register<{ count: number }>('visits')
  type Typed = ReturnType<typeof typed>
  expectTypeOf<ValueOf<Typed>>().toEqualTypeOf<{ count: number } | undefined>()
  expectTypeOf<Parameters<Typed['compareAndSet']>[1]>().toEqualTypeOf<ValueOf<Typed>>()
})

it('node.register without a type has unknown values, and accepts an untyped test double', () => {
  const untyped = (node: Node) => node.register('visits')
  expectTypeOf<ValueOf<ReturnType<typeof untyped>>>().toBeUnknown()
  expectTypeOf<(name: string) => Register>().toExtend<Node['register']>()
})
