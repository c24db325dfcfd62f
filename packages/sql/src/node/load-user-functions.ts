import { readdirSync, statSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { messageOf } from '@ottla/platform'
import { isModuleFile, UserModules } from '@ottla/platform/internal/user-modules'
import type { UserFunction } from '../functions/user/define.ts'
import * as definitions from '../functions/user/define.ts'

/**
 * Loads the functions that the operator's modules export. A path is a JavaScript or TypeScript file, or a directory of
 * such files. The modules run with all the permissions of the process.
 *
 * @example
 * const functions = new FunctionCatalog(await loadUserFunctions(['/etc/ottla/functions']))
 */
export async function loadUserFunctions(paths: readonly string[]): Promise<UserFunction[]> {
  // A function that several modules export is loaded once.
  const functions = new Map<UserFunction, string>()
  const modules = new UserModules(async () => ({
    sucrase: await import('sucrase'),
    provided: { '@ottla/sql': definitions },
  }))
  for (const path of paths) {
    let file = resolve(path)
    try {
      let isEmpty = true
      for (file of listModules(file)) {
        for (const found of findFunctions(await modules.load(file))) {
          isEmpty = false
          if (!functions.has(found)) functions.set(found, file)
        }
      }
      file = resolve(path)
      if (isEmpty) throw new Error('it exports no scalar, aggregate or table function')
    } catch (cause) {
      const problem = messageOf(cause)
      throw new Error(`The SQL functions in ${file} cannot be loaded: ${problem}`, { cause })
    }
  }
  return Array.from(functions, ([userFunction, path]) => ({ ...userFunction, path }))
}

function listModules(path: string): string[] {
  if (path.endsWith('.jar')) throw new Error('a Java function cannot run in this server')
  if (!statSync(path).isDirectory()) return [path]
  const names = readdirSync(path).filter((name) => !name.startsWith('.') && isModuleFile(name))
  return names.sort().map((name) => join(path, name))
}

function findFunctions(exported: { readonly default?: unknown }): UserFunction[] {
  // The default export of a CommonJS module holds all its exports.
  const values = [
    exported.default ?? exported,
    ...Object.values(exported),
    ...Object.values(exported.default ?? {}),
  ].flat()
  return values.filter((value) => ['scalar', 'aggregate', 'table'].includes(value?.kind))
}
