import { statSync } from 'node:fs'
import type { Clock } from '@ottla/platform'
import type { AnyPlugin } from '../runtime/plugins.ts'
import { pause } from '../runtime/waiting.ts'
import {
  collectPlugins,
  type DiscoveryOptions,
  listTypeScriptFiles,
  type PluginLocation,
  searchPlugins,
} from './discover-plugins.ts'

/** Polling also works on mounted volumes, and with editors that replace a file. */
const LOOK_EVERY_MS = 200

/** The plug-ins of a worker's directories, which it can load again when a TypeScript file changes. */
export class PluginFiles {
  readonly #options: DiscoveryOptions
  /** The version of each file when it was last read. */
  readonly #versions = new Map<string, string>()
  #plugins: readonly AnyPlugin[] = []
  #failed: readonly PluginLocation[] = []

  constructor(options: DiscoveryOptions) {
    this.#options = options
  }

  /** The files and packages that the last call of `load` could not load. */
  get failed(): readonly PluginLocation[] {
    return this.#failed
  }

  /** Returns the plug-ins that are new since the last call. Node runs JavaScript only once, so those from it never are. */
  async load(): Promise<AnyPlugin[]> {
    const onFile = (path: string) => void (this.#versions.has(path) || this.#versions.set(path, readVersion(path)))
    for (const path of this.#versions.keys()) this.#versions.set(path, readVersion(path))
    const known = new Set(this.#plugins)
    const locations = await searchPlugins({ ...this.#options, onFile })
    this.#failed = locations.filter(({ problem }) => problem !== undefined)
    this.#plugins = collectPlugins(locations, this.#options.logger)
    return this.#plugins.filter((plugin) => !known.has(plugin))
  }

  /** Runs until the signal aborts. A file that does not load is logged, and its earlier plug-ins stay. */
  async watch(
    clock: Clock,
    signal: AbortSignal,
    replace: (plugins: readonly AnyPlugin[]) => Promise<void>,
  ): Promise<void> {
    for (; !signal.aborted; await pause(clock, LOOK_EVERY_MS, signal)) {
      try {
        const files = [...this.#versions.keys(), ...this.#options.paths.flatMap(listTypeScriptFiles)]
        const changed = files.filter((path) => readVersion(path) !== this.#versions.get(path))
        for (const path of changed) this.#versions.set(path, readVersion(path))
        if (changed.length > 0) await replace(await this.load())
      } catch (error) {
        this.#options.logger?.error({ error }, 'could not reload plug-ins')
      }
    }
  }
}

function readVersion(path: string): string {
  const stats = statSync(path, { throwIfNoEntry: false })
  return `${stats?.ino} ${stats?.size} ${stats?.mtimeMs}`
}
