import { parseJson, UnknownSchemaError } from '@ottla/serdes/schemas'
import { RegistryError } from './registry/registry-error.ts'
import type { RegistryState } from './registry/state.ts'

/** Fetches the schema at a URL. Resolves to undefined if the operator does not trust the host. */
export type FetchSchema = (address: string) => Promise<string | undefined>

/** A schema that needs more fetches than this is rejected. */
const FETCHES_MAX = 20
/** Limits the total size of fetched schemas, because they stay in memory and clients choose the URLs. */
const CHARACTERS_MAX = 32 * 1024 * 1024

/**
 * Fetches JSON Schemas that are referenced by URL. Each is fetched once and kept until the registry stops, so that the
 * meaning of a registered schema cannot change.
 */
export class RemoteSchemas {
  readonly #state: RegistryState
  readonly #fetch: FetchSchema | undefined
  #size = 0

  constructor(state: RegistryState, fetch: FetchSchema | undefined) {
    this.#state = state
    this.#fetch = fetch
  }

  /**
   * Fetches the remote schemas that `run` needs. Errors are ignored, because the caller reports them when it parses the
   * schema.
   */
  async prepare(run: () => unknown): Promise<void> {
    await this.with(run).catch(() => undefined)
  }

  /** Calls `run`. Each time it fails on an unknown remote schema, fetches that schema and calls it again. */
  async with<T>(run: () => T | Promise<T>): Promise<T> {
    for (let count = 0; ; count++) {
      try {
        return await run()
      } catch (error) {
        const address = unknownAddress(error)
        if (address === undefined || this.#fetch === undefined || count === FETCHES_MAX) throw error
        const text = await this.#fetchChecked(address, this.#fetch)
        if (text === undefined) throw error
        this.#state.remoteSchemas.set(address, text)
      }
    }
  }

  async #fetchChecked(address: string, fetch: FetchSchema): Promise<string | undefined> {
    try {
      const text = await fetch(address)
      if (text === undefined) return undefined
      parseJson(text)
      this.#size += text.length
      if (this.#size <= CHARACTERS_MAX) return text
    } catch (cause) {
      const problem = `Invalid schema: ${address}, which it refers to, cannot be fetched: ${(cause as Error).message}`
      throw new RegistryError('invalidSchema', problem, { cause })
    }
    throw new RegistryError('tooLarge', 'The registry has reached its limit of fetched schemas; use references instead')
  }
}

function unknownAddress(error: unknown): string | undefined {
  const cause = error instanceof RegistryError ? error.cause : undefined
  if (cause instanceof RegistryError) return unknownAddress(cause)
  return cause instanceof UnknownSchemaError && /^https?:/.test(cause.address) ? cause.address : undefined
}
