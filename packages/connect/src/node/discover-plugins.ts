import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs'
import { createRequire } from 'node:module'
import { basename, dirname, join, resolve } from 'node:path'
import { type Logger, pushAll } from '@ottla/platform'
import { isModuleFile, isTypeScriptFile, UserModules } from '@ottla/platform/internal/user-modules'
import type { AnyPlugin } from '../runtime/plugins.ts'

/** Where `discoverPlugins` looks for plug-ins. */
export interface DiscoveryOptions {
  /**
   * The entries of `plugin.path`. Each is a package, a JavaScript or TypeScript file, or a directory that contains
   * packages and files.
   */
  readonly paths: readonly string[]
  /** The `node_modules` nearest to this directory is searched for packages with the keyword `ottla-connect-plugin`. */
  readonly from?: string
  readonly logger?: Logger | undefined
  /** Called with the path of each TypeScript file that was read, including those that others import. */
  readonly onFile?: (path: string) => void
}

interface Manifest {
  readonly keywords?: unknown
  readonly main?: string
  readonly exports?: unknown
}

const KEYWORD = 'ottla-connect-plugin'
const NO_PLUGINS = 'it exports no connector, transform or converter'
const MODULES = 'node_modules'
const CONDITIONS = ['.', 'node', 'import', 'require', 'default']

/** A package or file, with the plug-ins that it exports or the reason why it could not be loaded. */
export interface PluginLocation {
  readonly path: string
  readonly plugins: readonly AnyPlugin[]
  readonly problem?: string
}

/** Imports plug-in packages. A package that fails to load is logged and skipped, so that the others still run. */
export async function discoverPlugins({ logger, ...places }: DiscoveryOptions): Promise<AnyPlugin[]> {
  return collectPlugins(await searchPlugins(places), logger)
}

/** Logs the result of each location, and returns all their plug-ins. */
export function collectPlugins(locations: readonly PluginLocation[], logger: Logger | undefined): AnyPlugin[] {
  for (const { path, plugins, problem } of locations) {
    if (problem !== undefined) logger?.error({ path, reason: problem }, 'could not load plug-ins')
    else logger?.info({ path, plugins: plugins.map(({ className }) => className) }, 'loaded plug-ins')
  }
  return [...new Set(locations.flatMap(({ plugins }) => plugins))]
}

/** Like `discoverPlugins`, but returns the result for each location instead of logging it. */
export async function searchPlugins({
  paths,
  from,
  onFile,
}: Omit<DiscoveryOptions, 'logger'>): Promise<PluginLocation[]> {
  const outcomes: PluginLocation[] = []
  const orNote = async <T>(path: string, work: () => T[] | Promise<T[]>): Promise<T[]> => {
    try {
      return await work()
    } catch (error) {
      outcomes.push({ path, plugins: [], problem: String(error) })
      return []
    }
  }
  const locations = from === undefined ? [] : await orNote(from, () => installedPlugins(nearestModules(resolve(from))))
  for (const path of paths) pushAll(locations, await orNote(path, () => locationsIn(resolve(path))))
  const modules = new UserModules(loadToolkit)
  for (const path of new Set(locations)) {
    const plugins = await orNote(path, () => load(path, modules))
    if (plugins.length > 0) outcomes.push({ path, plugins })
  }
  for (const file of modules.files) onFile?.(file)
  // A file that a plug-in imports need not export one.
  return outcomes.filter(({ path, problem }) => !(problem?.endsWith(NO_PLUGINS) && modules.imported.has(path)))
}

async function loadToolkit() {
  const [sucrase, connect, zod] = await Promise.all([import('sucrase'), import('../index.ts'), import('zod')])
  return { sucrase, provided: { '@ottla/connect': connect }, fallbacks: { zod } }
}

/** Lists the TypeScript files that an entry of `plugin.path` has now. */
export function listTypeScriptFiles(path: string): string[] {
  return existsSync(path) ? locationsIn(resolve(path)).filter(isTypeScriptFile) : []
}

function locationsIn(path: string): string[] {
  if (!statSync(path).isDirectory()) return [path]
  if (basename(path) === MODULES) return installedPlugins(path)
  // Check for an entry point, because `npm install` also leaves a package.json in a directory that only collects
  // plug-ins.
  if (entryOf(path) !== undefined) return [path]
  const own = childrenOf(path).filter(
    (child) => /\.([cm]?js|jar)$/.test(child) || isModuleFile(child) || existsSync(join(child, 'package.json')),
  )
  return [...installedPlugins(join(path, MODULES)), ...own]
}

function nearestModules(folder: string): string {
  const modules = join(folder, MODULES)
  return existsSync(modules) || dirname(folder) === folder ? modules : nearestModules(dirname(folder))
}

function installedPlugins(modules: string): string[] {
  if (!existsSync(modules)) return []
  return childrenOf(modules).filter((folder) => {
    const file = join(folder, 'package.json')
    if (!existsSync(file) || !readFileSync(file, 'utf8').includes(KEYWORD)) return false
    const keywords = manifestOf(folder)?.keywords
    return Array.isArray(keywords) && keywords.includes(KEYWORD)
  })
}

function childrenOf(folder: string): string[] {
  const names = readdirSync(folder).filter((name) => !name.startsWith('.'))
  return names.sort().flatMap((name) => (name.startsWith('@') ? childrenOf(join(folder, name)) : [join(folder, name)]))
}

async function load(path: string, modules: UserModules): Promise<AnyPlugin[]> {
  if (path.endsWith('.jar')) throw new Error('a Java plug-in cannot run in this worker')
  const entry = statSync(path).isDirectory() ? entryOf(path) : path
  if (entry === undefined) throw new Error('the entry file of the package does not exist; is it built?')
  const exported = (await modules.load(entry)) as { readonly default?: object }
  // The default export of a CommonJS module holds all its exports.
  const plugins = [...Object.values(exported), ...Object.values(exported.default ?? {})].flat().filter(isPlugin)
  if (plugins.length === 0) throw new Error(NO_PLUGINS)
  return [...new Set(plugins)]
}

function manifestOf(folder: string): Manifest | undefined {
  const file = join(folder, 'package.json')
  return existsSync(file) ? (createRequire(file)(file) as Manifest) : undefined
}

/**
 * Resolves a package's entry file. Node has no API that resolves a package's `import` condition from another directory.
 */
function entryOf(folder: string): string | undefined {
  const manifest = manifestOf(folder)
  if (manifest === undefined) return undefined
  const entry = join(folder, exportedEntry(manifest.exports) ?? manifest.main ?? '.')
  return [entry, `${entry}.js`, join(entry, 'index.js')].find((file) => existsSync(file) && statSync(file).isFile())
}

function exportedEntry(target: unknown): string | undefined {
  if (typeof target === 'string') return target
  const choices = Object.entries(target ?? {}).filter(
    ([condition]) => Array.isArray(target) || CONDITIONS.includes(condition),
  )
  return choices.flatMap(([, choice]) => exportedEntry(choice) ?? [])[0]
}

function isPlugin(value: unknown): value is AnyPlugin {
  const { className, config, startTask, create } = (value ?? {}) as Readonly<Record<string, unknown>>
  return typeof className === 'string' && typeof config === 'object' && typeof (startTask ?? create) === 'function'
}
