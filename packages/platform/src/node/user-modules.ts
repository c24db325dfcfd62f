/** Loads the operator's own JavaScript and TypeScript files, such as SQL functions and Connect plug-ins. */
import { existsSync, readFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { dirname, join, resolve } from 'node:path'
import { pathToFileURL } from 'node:url'
import { compileFunction } from 'node:vm'

const MODULE_FILE = /(?<!\.d|\.test|\.spec)\.[cm]?[jt]s$/
const TYPESCRIPT_FILE = /\.[cm]?ts$/

type Transform = (
  source: string,
  options: { filePath: string; transforms: ('typescript' | 'imports')[]; disableESTransforms: boolean },
) => { readonly code: string }

export interface Toolkit {
  /** The module `sucrase`. In a bundle, its exports are only under `default`. */
  readonly sucrase: { readonly transform: Transform; readonly default?: { readonly transform: Transform } }
  /** The modules that the server provides by name, so that a file works without a node_modules directory. */
  readonly provided: Readonly<Record<string, object>>
  /** The same for packages of which an installed version comes first. */
  readonly fallbacks?: Readonly<Record<string, object>>
}

/** Whether a file of a directory is a module, other than a test or a declaration. */
export function isModuleFile(name: string): boolean {
  return MODULE_FILE.test(name)
}

export function isTypeScriptFile(name: string): boolean {
  return TYPESCRIPT_FILE.test(name)
}

/**
 * Node.js cannot load a module twice, so each TypeScript file is translated to a CommonJS module. Types are not checked. A loader
 * runs each of them once, so a new loader gets their current contents.
 */
export class UserModules {
  /** The TypeScript files that it has tried to run. */
  readonly files = new Set<string>()
  /** Those that another one imports. */
  readonly imported = new Set<string>()
  readonly #loadToolkit: () => Promise<Toolkit>
  readonly #modules = new Map<string, { exports: unknown }>()
  #toolkit: Toolkit | undefined

  /** `loadToolkit` is called at the first TypeScript file, because most servers have none. */
  constructor(loadToolkit: () => Promise<Toolkit>) {
    this.#loadToolkit = loadToolkit
  }

  /** Returns the exports of a file, which runs with all the permissions of the process. */
  async load(file: string): Promise<{ readonly default?: unknown }> {
    if (!isTypeScriptFile(file)) return import(pathToFileURL(file).href)
    this.#toolkit ??= await this.#loadToolkit()
    return Object(this.#run(file, this.#toolkit))
  }

  #run(file: string, toolkit: Toolkit): unknown {
    const loaded = this.#modules.get(file)
    if (loaded !== undefined) return loaded.exports
    const module = { exports: {} }
    this.files.add(file)
    this.#modules.set(file, module)
    try {
      const { transform } = toolkit.sucrase.default ?? toolkit.sucrase
      const { code } = transform(readFileSync(file, 'utf8'), {
        filePath: file,
        transforms: ['typescript', 'imports'],
        disableESTransforms: true,
      })
      const run = compileFunction(code, ['exports', 'require', 'module', '__filename', '__dirname'], { filename: file })
      run(module.exports, (specifier: string) => this.#require(file, specifier, toolkit), module, file, dirname(file))
    } catch (error) {
      // Another importer must not get the exports of half a file.
      this.#modules.delete(file)
      throw error
    }
    return module.exports
  }

  #require(file: string, specifier: string, toolkit: Toolkit): unknown {
    const { provided, fallbacks = {} } = toolkit
    if (Object.hasOwn(provided, specifier)) return provided[specifier]
    if (specifier.startsWith('.')) {
      const target = resolve(dirname(file), specifier)
      const candidates = [target.replace(/\.([cm]?)js$/, '.$1ts'), `${target}.ts`, join(target, 'index.ts')]
      const found = candidates.find((candidate) => isTypeScriptFile(candidate) && existsSync(candidate))
      if (found !== undefined) {
        this.imported.add(found)
        return this.#run(found, toolkit)
      }
    }
    const require = createRequire(file)
    const isInstalled = () => require.resolve.paths(specifier)?.some((modules) => existsSync(join(modules, specifier)))
    return Object.hasOwn(fallbacks, specifier) && !isInstalled() ? fallbacks[specifier] : require(specifier)
  }
}
