import { mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { ToolError } from '@ottla/rig'
import { API } from 'typescript/unstable/sync'
import type { PublicModule } from './public-modules.ts'
import { type ApiSymbol, SymbolReader } from './symbol-reader.ts'

export interface ApiModule extends PublicModule {
  /** The symbols by their exported names. A symbol can appear under several names and in several modules. */
  exports: Map<string, ApiSymbol>
}

export interface Api {
  modules: ApiModule[]
  /** The exported symbols, and the types of the same packages that their signatures use. */
  symbols: ApiSymbol[]
}

/** Reads the modules' exports from their sources with the TypeScript compiler. Nothing has to be built first. */
export function readApi(repository: string, modules: PublicModule[]): Api {
  if (modules.length === 0) return { modules: [], symbols: [] }
  // The compiler resolves symbolic links in imports, so the entry points need real paths too.
  const root = realpathSync(repository)
  const files = modules.map(({ name }) => findEntryPoint(root, name))
  const directory = mkdtempSync(join(tmpdir(), 'ottla-site-'))
  const compiler = new API({ cwd: root })
  try {
    const config = join(directory, 'tsconfig.json')
    const compilerOptions = { composite: false, types: ['node'], typeRoots: [join(root, 'node_modules/@types')] }
    writeFileSync(config, JSON.stringify({ extends: join(root, 'tsconfig.base.json'), compilerOptions, files }))
    const [project] = compiler.updateSnapshot({ openProjects: [config] }).getProjects()
    if (project === undefined) throw new ToolError(`TypeScript could not load ${files.join(', ')}.`)
    const reader = new SymbolReader(root, project)
    return {
      modules: modules.map((module, index) => ({ ...module, exports: reader.addExports(module.name, files[index]!) })),
      symbols: reader.describeAll(),
    }
  } finally {
    compiler.close()
    rmSync(directory, { recursive: true })
  }
}

function findEntryPoint(root: string, specifier: string): string {
  const [, name = '', ...subpath] = specifier.split('/')
  const directory = join(root, 'packages', name)
  const manifest = JSON.parse(readFileSync(join(directory, 'package.json'), 'utf8')) as {
    exports?: Record<string, { source?: string }>
  }
  const source = manifest.exports?.[['.', ...subpath].join('/')]?.source
  if (source === undefined) throw new ToolError(`packages/${name} does not export ${specifier}; fix public-modules.ts.`)
  return join(directory, source)
}
