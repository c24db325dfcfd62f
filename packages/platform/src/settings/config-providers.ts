import { parseProperties } from '@ottla/java-compat/properties'
import { splitList } from './split-list.ts'

/**
 * Access to files and environment variables for config providers. The file functions throw if a path cannot be read.
 */
export interface ProviderSources {
  /** Returns an absolute path without `..`, with `/` as its separator. Does not access the disk. */
  absolutePath(path: string): string
  /** Returns the absolute path with symbolic links resolved. */
  realPath(path: string): string
  readText(path: string): string
  variable(name: string): string | undefined
}

/**
 * Where a set of settings came from. Settings from the operator's own file may use a config provider that has no
 * allow-list. Settings received over the network may not, because their author could then read every file that the
 * process can read (CVE-2024-31141).
 */
export type SettingsOrigin = 'operator' | 'network'

export interface ResolvedTexts {
  readonly texts: Map<string, string>
  /** The values that providers have returned. Keep them out of messages and responses. */
  readonly secrets: readonly string[]
}

/**
 * A config provider is misconfigured, or a reference cannot be resolved. The message names the setting and the
 * reference, never a value.
 */
export class ConfigProviderError extends Error {
  readonly setting: string

  constructor(setting: string, problem: string) {
    super(`${setting}: ${problem}`)
    this.name = 'ConfigProviderError'
    this.setting = setting
  }
}

type Lookup = { readonly value: string } | { readonly problem: string }

interface Provider {
  /**
   * If this config provider has no allow-list, the name of the setting that would configure one. Otherwise `undefined`.
   */
  readonly missingAllowList: string | undefined
  lookUp(path: string, key: string): Lookup
}

const PACKAGE = 'org.apache.kafka.common.config.provider.'
const CLASSES = ['FileConfigProvider', 'DirectoryConfigProvider', 'EnvVarConfigProvider']
const REFERENCE = /\$\{([^{}:]*):([^{}]*)\}/g

/** Replaces `${provider:[path:]key}` in settings, with Kafka's providers for files, directories and the environment. */
export class ConfigProviders {
  readonly #providers = new Map<string, Provider>()

  /** Reads `config.providers` and `config.providers.NAME.*`. Throws `ConfigProviderError`. */
  constructor(settings: ReadonlyMap<string, string>, sources: ProviderSources) {
    for (const name of splitList(settings.get('config.providers'))) {
      this.#providers.set(name, providerOf(`config.providers.${name}`, settings, sources))
    }
  }

  /**
   * Replaces the config provider references in `settings`, reading the files and environment variables again on each
   * call. A reference to a provider that is not configured is left unchanged, and substituted values are not searched
   * for further references. Throws `ConfigProviderError`.
   */
  resolve(settings: Iterable<readonly [string, string]>, origin: SettingsOrigin): ResolvedTexts {
    const values = new Map<string, string>()
    const texts = new Map<string, string>()
    for (const [name, text] of settings) {
      const resolved = text.replace(REFERENCE, (reference, providerName: string, target: string) => {
        const provider = this.#providers.get(providerName)
        if (provider === undefined) return reference
        if (!values.has(reference)) {
          const found = lookUp(provider, target, origin)
          if ('problem' in found)
            throw new ConfigProviderError(name, `${reference} cannot be resolved: ${found.problem}`)
          values.set(reference, found.value)
        }
        return values.get(reference)!
      })
      texts.set(name, resolved)
    }
    return { texts, secrets: [...values.values()].filter((value) => value !== '') }
  }
}

function lookUp(provider: Provider, target: string, origin: SettingsOrigin): Lookup {
  if (origin === 'network' && provider.missingAllowList !== undefined) {
    return { problem: `settings from the network can use this provider only if ${provider.missingAllowList} is set` }
  }
  const colon = target.indexOf(':')
  return provider.lookUp(target.slice(0, Math.max(colon, 0)), target.slice(colon + 1))
}

function providerOf(prefix: string, settings: ReadonlyMap<string, string>, sources: ProviderSources): Provider {
  const className = settings.get(`${prefix}.class`)?.trim() ?? ''
  const kind = CLASSES.find((name) => className === name || className === PACKAGE + name)
  if (kind === undefined) {
    const problem =
      className === '' ? 'the setting is missing' : `${className} is not built in, and Ottla loads no Java classes`
    throw new ConfigProviderError(`${prefix}.class`, `${problem}; expected ${PACKAGE}{${CLASSES.join(',')}}`)
  }
  const setting = `${prefix}.param.${kind === 'EnvVarConfigProvider' ? 'allowlist.pattern' : 'allowed.paths'}`
  const allowList = settings.get(setting)?.trim() || undefined
  const missingAllowList = allowList === undefined ? setting : undefined
  if (kind === 'EnvVarConfigProvider') return { missingAllowList, lookUp: variables(setting, allowList, sources) }
  const read = allowedFiles(setting, allowList, sources)
  const lookUpIn = kind === 'FileConfigProvider' ? inPropertiesFile : inDirectory
  return {
    missingAllowList,
    lookUp: (path, key) => (path === '' ? { problem: 'it needs a path and a key' } : lookUpIn(read, path, key)),
  }
}

function variables(setting: string, pattern: string | undefined, sources: ProviderSources): Provider['lookUp'] {
  let allowed: RegExp
  try {
    allowed = new RegExp(`^(?:${pattern ?? '.*'})$`)
  } catch {
    throw new ConfigProviderError(setting, `${pattern} is not a valid regular expression`)
  }
  return (path, key) => {
    if (path !== '') return { problem: 'an environment variable has no path' }
    if (!allowed.test(key)) return { problem: `${setting} does not allow the variable` }
    const value = sources.variable(key)
    return value === undefined ? { problem: 'the variable is not set' } : { value }
  }
}

type ReadFile = (path: string) => Lookup

function inPropertiesFile(read: ReadFile, path: string, key: string): Lookup {
  const file = read(path)
  if ('problem' in file) return file
  const value = parseProperties(file.value).entries.get(key)
  return value === undefined ? { problem: 'the file has no such key' } : { value }
}

function inDirectory(read: ReadFile, path: string, key: string): Lookup {
  return /[/\\]/.test(key) ? { problem: 'the key is not a valid file name' } : read(`${path}/${key}`)
}

function allowedFiles(setting: string, allowList: string | undefined, sources: ProviderSources): ReadFile {
  const roots = splitList(allowList).map((root) => sources.absolutePath(root))
  const rejected = { problem: `${setting} does not allow the path` }
  return (path) => {
    try {
      if (allowList === undefined) return { value: sources.readText(path) }
      // Checks the path against the allow-list before resolving symbolic links, so that errors do not reveal which
      // files exist outside the allowed directories.
      const absolute = sources.absolutePath(path)
      const around = roots.filter((root) => isWithin(absolute, root))
      if (around.length === 0) return rejected
      const real = sources.realPath(absolute)
      return around.some((root) => isWithin(real, sources.realPath(root)))
        ? { value: sources.readText(real) }
        : rejected
    } catch (error) {
      return { problem: (error as Error).message }
    }
  }
}

function isWithin(path: string, root: string): boolean {
  return path === root || path.startsWith(root.endsWith('/') ? root : `${root}/`)
}
