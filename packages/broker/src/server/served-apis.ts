import { assert } from '@ottla/platform'
import { type ApiInfo, apisByKey } from '@ottla/protocol'
import type { RequestContext } from './context.ts'
import type { Handler } from './handler.ts'

/** One line of the handler table. The module, and with it the codec, is loaded when the API is first used. */
export interface HandlerEntry<Context> {
  readonly key: number
  /** Where later versions ask for what is not there. */
  readonly newest?: number
  // biome-ignore lint/suspicious/noExplicitAny: see `AnyHandler`
  readonly load: () => Promise<{ readonly handler: Handler<any, any, Context> }>
}

/** A line of the broker's own table. The audit log is derived from `effect`. */
export interface ListedHandler<Context> extends HandlerEntry<Context> {
  /**
   * - `read` changes nothing, apart from topics that it creates automatically.
   * - `traffic` is the routine work of producers, group members and nodes.
   * - `admin` is an administrative change. Every request is audited.
   * - `mixed` is traffic that admin tools also send. Their requests are audited.
   */
  readonly effect: 'read' | 'traffic' | 'admin' | 'mixed'
}

// A table of handlers of different messages; the router gives each the request that its own codec read.
// biome-ignore lint/suspicious/noExplicitAny: see above
export type AnyHandler = Handler<any, any>

const modules = new WeakMap<object, Promise<unknown>>()

/**
 * Imports the module of a handler once per process. Even a repeated `import()` takes a number of ticks that depends on the module
 * loader, so a simulated broker would order its work differently under a test runner and in a bundle.
 */
export function loadHandler<Context>(entry: HandlerEntry<Context>): ReturnType<HandlerEntry<Context>['load']> {
  const loading = modules.get(entry) ?? entry.load()
  modules.set(entry, loading)
  return loading as ReturnType<HandlerEntry<Context>['load']>
}

/** An API that this broker serves, and the versions of it that it takes. */
export class ServedApi {
  readonly info: ApiInfo
  readonly oldest: number
  readonly newest: number
  /** `undefined` until it was loaded. */
  handler: AnyHandler | undefined
  readonly #entry: HandlerEntry<RequestContext>
  #loading: Promise<AnyHandler> | undefined

  constructor(entry: HandlerEntry<RequestContext>, info: ApiInfo, newest: number) {
    this.#entry = entry
    this.info = info
    this.oldest = info.oldest
    this.newest = newest
  }

  load(): Promise<AnyHandler> {
    this.#loading ??= loadHandler(this.#entry).then(({ handler }) => {
      assert(
        handler.api.key === this.info.key,
        `the handler listed for ${this.info.name} is that of ${handler.api.name}`,
      )
      this.handler = handler
      return handler
    })
    return this.#loading
  }
}

interface ServedApisOptions {
  readonly listener: 'broker' | 'controller'
  readonly isUnstableEnabled: boolean
  /** APIs that are answered, and that clients are not told of. */
  readonly unlistedKeys?: readonly number[]
}

/**
 * What is served on the listeners of one kind, computed from the handler table and the schema alone: the router asks it,
 * and ApiVersions tells it to clients, so that nothing is promised that is not there.
 */
export class ServedApis {
  readonly listener: 'broker' | 'controller'
  readonly #byKey = new Map<number, ServedApi>()
  readonly #unlistedKeys: readonly number[]

  /** With `isUnstableEnabled` (`unstable.api.versions.enable`) the versions that are not final are served too. */
  constructor(
    table: readonly HandlerEntry<RequestContext>[],
    { listener, isUnstableEnabled, unlistedKeys = [] }: ServedApisOptions,
  ) {
    this.listener = listener
    this.#unlistedKeys = unlistedKeys
    for (const entry of table) {
      const info = apisByKey.get(entry.key)
      assert(info !== undefined, `API key ${entry.key} of the handler table is not in the schema`)
      assert(!this.#byKey.has(entry.key), `API key ${entry.key} is twice in the handler table`)
      if (!info.listeners.includes(listener)) continue
      const newest = Math.min(entry.newest ?? info.latest, isUnstableEnabled ? info.latest : info.latestStable)
      // An API all of whose versions are unstable has no stable one to offer.
      if (newest < info.oldest) continue
      this.#byKey.set(entry.key, new ServedApi(entry, info, newest))
    }
  }

  get(apiKey: number): ServedApi | undefined {
    return this.#byKey.get(apiKey)
  }

  /** In the order of their keys. */
  all(): ServedApi[] {
    return [...this.#byKey.values()]
      .filter(({ info }) => !this.#unlistedKeys.includes(info.key))
      .sort((left, right) => left.info.key - right.info.key)
  }
}
