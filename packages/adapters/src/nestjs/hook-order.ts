import type { Type } from '@nestjs/common'
import type { ModulesContainer } from '@nestjs/core'

/**
 * Puts two modules at the ends of the order in which Nest calls hooks, for which it has no documented interface.
 * It bootstraps modules by descending `distance`. Nest 10 destroys them in the same order, and later versions in
 * reverse, so either `first` or `last` is destroyed first.
 *
 * From Nest 12.8 on, global modules and those that they inject from precede all others, so `last` must be neither.
 */
export function placeModules(modules: ModulesContainer, first: Type, last: Type): void {
  for (const module of modules.values()) {
    if (module.metatype === first) module.distance = Infinity
    if (module.metatype === last) module.distance = -1
  }
}

/**
 * Shows whether that has worked. Call it in `onModuleInit`. It lends each module class a bootstrap hook, unless it
 * has one of its own.
 *
 * @returns a function that takes the hooks back, and names the modules that have not been bootstrapped yet
 */
export function watchBootstrap(modules: readonly { readonly instance: object }[]): () => string[] {
  const hook = 'onApplicationBootstrap'
  const pending = new Set<object>()
  const takeBack = (instance: object): void => {
    pending.delete(instance)
    Reflect.deleteProperty(instance, hook)
  }
  for (const { instance } of modules) {
    if (!instance || hook in instance) continue
    const lent = { value: () => takeBack(instance), configurable: true }
    if (Reflect.defineProperty(instance, hook, lent)) pending.add(instance)
  }
  return () =>
    [...pending].map((instance) => {
      takeBack(instance)
      return instance.constructor.name
    })
}
