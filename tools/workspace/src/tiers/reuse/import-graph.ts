import { readFileSync, statSync } from 'node:fs'
import { createRequire, isBuiltin } from 'node:module'
import { join, posix, relative } from 'node:path'

/** This also matches comments and strings, which only adds inputs. A URL may name the module of a thread or a fixture. */
const SPECIFIER = /(?:\b(?:from|import|require)\s*\(?|\bnew URL\()\s*['"]([^'"\n]+)['"]/g
const TYPE_IMPORT = /^(import|export) type \{[^}]*\} from .*/gm
const COMMENT_LINE = /^\s*(\/\*\*.*\*\/\s*$|\* |\/\/).*/gm
const COMPUTED_IMPORT = /(?<![#\w.])import\((?!\s*(['"])[^'"]*\1\s*[,)])|\bimport\.meta\.glob\b/
/** The computed imports of these modules load a package from npm, or a module whose URL its owner has as a literal. */
const KNOWN_TARGETS =
  /\/dist\/(node\/(workers|module-thread)|sqlite\/sqlite-connection|testing\/test-database|ottla-program)\.js$/

interface Module {
  readonly imports: readonly string[]
  readonly hasComputedImport: boolean
}

/**
 * The imports between the files of the workspace, as the tiers run them: the output of tsc in place of a source file. A trace
 * cannot show them, because a worker loads a module only for the first test file that needs it. Paths are relative to the root.
 */
export class ImportGraph {
  readonly #root: string
  readonly #modules = new Map<string, Module>()
  readonly #resolved = new Map<string, string | undefined>()

  constructor(root: string) {
    this.#root = root
  }

  /** Adds a file and all that it imports to the set, and returns the set. */
  reach(file: string, found = new Set<string>()): Set<string> {
    const waiting = [file]
    for (let next = waiting.pop(); next !== undefined; next = waiting.pop()) {
      if (found.has(next)) continue
      found.add(next)
      waiting.push(...this.#read(next).imports)
    }
    return found
  }

  hasComputedImport(file: string): boolean {
    return this.#read(file).hasComputedImport
  }

  #read(file: string): Module {
    let module = this.#modules.get(file)
    if (module === undefined) {
      const isCode = /\.[cm]?[jt]sx?$/.test(file) && this.#isFile(file)
      const text = isCode ? readFileSync(join(this.#root, file), 'utf8').replace(TYPE_IMPORT, '') : ''
      module = {
        imports: [...text.matchAll(SPECIFIER)].flatMap(([, specifier]) => this.#resolve(specifier!, file) ?? []),
        hasComputedImport:
          COMPUTED_IMPORT.test(text) &&
          COMPUTED_IMPORT.test(text.replace(COMMENT_LINE, '')) &&
          !KNOWN_TARGETS.test(file),
      }
      this.#modules.set(file, module)
    }
    return module
  }

  #resolve(specifier: string, importer: string): string | undefined {
    const isRelative = specifier.startsWith('.')
    // A package name means the same in all files of a src or dist directory.
    const key = isRelative
      ? posix.join(importer, '..', specifier.replace(/\?.*/, ''))
      : `${importer.replace(/\/(src|dist)\/.*/, '')} ${specifier}`
    if (!this.#resolved.has(key)) {
      const path = isRelative ? key : this.#resolvePackage(specifier, importer)
      const isOwn = path !== undefined && !/^\.\.\/|(^|\/)node_modules\//.test(path)
      this.#resolved.set(key, isOwn ? this.#findFile(path) : undefined)
    }
    return this.#resolved.get(key)
  }

  #resolvePackage(specifier: string, importer: string): string | undefined {
    if (isBuiltin(specifier) || !/^[@#]?[\w./-]+$/.test(specifier)) return undefined
    try {
      return relative(this.#root, createRequire(join(this.#root, importer)).resolve(specifier))
    } catch {
      // The match was not an import, or it names an optional package or one from npm that `require` cannot load.
      return undefined
    }
  }

  #findFile(path: string): string | undefined {
    const source = [path, path.replace(/\.js$/, '.ts'), `${path}.ts`, `${path}.js`, `${path}/index.ts`].find((one) =>
      this.#isFile(one),
    )
    // A bundle has no source file of its name. The trace shows which of its chunks are loaded.
    if (source?.includes('/dist/') && !this.#isFile(source.replace('/dist/', '/src/').replace(/\.js$/, '.ts')))
      return undefined
    const compiled = source?.replace(/^((?:packages|apps|tools)\/[\w-]+)\/src\/(.*)(?<!\.test)\.ts$/, '$1/dist/$2.js')
    return compiled !== undefined && this.#isFile(compiled) ? compiled : source
  }

  #isFile(file: string): boolean {
    return statFile(join(this.#root, file))?.isFile() === true
  }
}

/** Returns undefined for a path that cannot be read, such as one that continues after the name of a file. */
export function statFile(path: string) {
  try {
    return statSync(path, { throwIfNoEntry: false })
  } catch {
    return undefined
  }
}
