import { assert } from '@ottla/platform'
import { type ApiInfo, apisByKey } from '@ottla/protocol'
import type { RequestContext } from './context.ts'
import type { Handler } from './handler.ts'

/** One entry of the handler table. The module and its codecs are loaded when the API is first used. */
export interface HandlerEntry<Context> {
  readonly key: number
  /** Caps the served version, if later versions need features that are not implemented. */
  readonly newest?: number
  // biome-ignore lint/suspicious/noExplicitAny: see `AnyHandler`
  readonly load: () => Promise<{ readonly handler: Handler<any, any, Context> }>
}

/** An entry of the broker's own handler table. `effect` decides what the audit log records. */
export interface ListedHandler<Context> extends HandlerEntry<Context> {
  /**
   * The effect of the API's requests:
   *
   * - `read` changes nothing, apart from auto-created topics.
   * - `traffic` is the routine work of producers, group members and nodes.
   * - `admin` is an administrative change. Every request is audited.
   * - `mixed` is traffic that admin tools also send. Only their requests are audited.
   */
  readonly effect: 'read' | 'traffic' | 'admin' | 'mixed'
}

// The table mixes handlers of different message types. The router passes each handler the request that its own codec
// decoded.
// biome-ignore lint/suspicious/noExplicitAny: see above
export type AnyHandler = Handler<any, any>

const modules = new WeakMap<object, Promise<unknown>>()

/**
 * Imports the module of a handler, once per process. The result is cached to keep simulations deterministic: even a
 * repeated `import()` takes a number of ticks that depends on the module loader, so a simulated broker would order its
 * work differently under a test runner and in a bundle.
 */
export function loadHandler<Context>(entry: HandlerEntry<Context>): ReturnType<HandlerEntry<Context>['load']> {
  const loading = modules.get(entry) ?? entry.load()
  modules.set(entry, loading)
  return loading as ReturnType<HandlerEntry<Context>['load']>
}

/** An API that this node serves, with its supported version range. */
export class ServedApi {
  readonly info: ApiInfo
  readonly oldest: number
  readonly newest: number
  /** The handler, or `undefined` until it is loaded. */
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
  /** APIs that are served but not advertised in ApiVersions. */
  readonly unlistedKeys?: readonly number[]
}

/**
 * The APIs served on one kind of listener, derived only from the handler table and the schema. Both the router and
 * ApiVersions use it, so the broker never advertises an API that it does not serve.
 */
export class ServedApis {
  readonly listener: 'broker' | 'controller'
  readonly #byKey = new Map<number, ServedApi>()
  readonly #unlistedKeys: readonly number[]

  /** With `isUnstableEnabled` (`unstable.api.versions.enable`), unstable versions are served too. */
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
      // Skip an API that has only unstable versions.
      if (newest < info.oldest) continue
      this.#byKey.set(entry.key, new ServedApi(entry, info, newest))
    }
  }

  get(apiKey: number): ServedApi | undefined {
    return this.#byKey.get(apiKey)
  }

  /** Returns the advertised APIs in order of API key. */
  all(): ServedApi[] {
    return [...this.#byKey.values()]
      .filter(({ info }) => !this.#unlistedKeys.includes(info.key))
      .sort((left, right) => left.info.key - right.info.key)
  }
}
