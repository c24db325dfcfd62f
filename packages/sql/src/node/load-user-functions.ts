import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs'
import { createRequire } from 'node:module'
import { dirname, join, resolve } from 'node:path'
import { pathToFileURL } from 'node:url'
import { compileFunction } from 'node:vm'
import { messageOf } from '@ottla/platform'
import type { UserFunction } from '../functions/user/define.ts'
import * as definitions from '../functions/user/define.ts'

const MODULE_FILE = /(?<!\.d|\.test|\.spec)\.[cm]?[jt]s$/
const TYPESCRIPT_FILE = /\.[cm]?ts$/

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
  let requireTypeScript: ((file: string) => unknown) | undefined
  for (const path of paths) {
    let file = resolve(path)
    try {
      let isEmpty = true
      for (file of listModules(file)) {
        if (TYPESCRIPT_FILE.test(file)) requireTypeScript ??= await createTypeScriptLoader()
        const exported = TYPESCRIPT_FILE.test(file) ? requireTypeScript?.(file) : await import(pathToFileURL(file).href)
        for (const found of findFunctions(exported)) {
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
  const names = readdirSync(path).filter((name) => !name.startsWith('.') && MODULE_FILE.test(name))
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

/** Node 20 cannot run TypeScript, so each file is translated to a CommonJS module. Types are not checked. */
async function createTypeScriptLoader(): Promise<(file: string) => unknown> {
  const sucrase = await import('sucrase')
  // In a bundle, the exports of a CommonJS module are only under `default`.
  const { transform } = sucrase.default ?? sucrase
  const modules = new Map<string, { exports: unknown }>()

  function load(file: string): unknown {
    const loaded = modules.get(file)
    if (loaded !== undefined) return loaded.exports
    const module = { exports: {} }
    modules.set(file, module)
    const source = readFileSync(file, 'utf8')
    const { code } = transform(source, {
      filePath: file,
      transforms: ['typescript', 'imports'],
      disableESTransforms: true,
    })
    const run = compileFunction(code, ['exports', 'require', 'module', '__filename', '__dirname'], { filename: file })
    run(module.exports, (specifier: string) => requireFrom(file, specifier), module, file, dirname(file))
    return module.exports
  }

  function requireFrom(file: string, specifier: string): unknown {
    // The server provides the define functions, so a module works without a node_modules directory.
    if (specifier === '@ottla/sql') return definitions
    if (specifier.startsWith('.')) {
      const target = resolve(dirname(file), specifier)
      const candidates = [target.replace(/\.([cm]?)js$/, '.$1ts'), `${target}.ts`, join(target, 'index.ts')]
      const typeScriptFile = candidates.find((candidate) => TYPESCRIPT_FILE.test(candidate) && existsSync(candidate))
      if (typeScriptFile !== undefined) return load(typeScriptFile)
    }
    return createRequire(file)(specifier)
  }

  return load
}
