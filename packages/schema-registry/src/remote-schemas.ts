import { parseJson, UnknownSchemaError } from '@ottla/serdes/schemas'
import { RegistryError } from './registry/registry-error.ts'
import type { RegistryState } from './registry/state.ts'

/** Resolves to the text at an address, or to nothing where the operator does not trust the host. */
export type FetchSchema = (address: string) => Promise<string | undefined>

/** A schema that leads to more than this is refused. */
const FETCHES_MAX = 20
/** All that was fetched stays in memory, and those who register schemas choose the addresses. */
const CHARACTERS_MAX = 32 * 1024 * 1024

/**
 * Schemas that others refer to by the address of another host. They are fetched once and kept as long as the registry runs, since
 * data of a schema may not come to mean something else.
 */
export class RemoteSchemas {
  readonly #state: RegistryState
  readonly #fetch: FetchSchema | undefined
  #size = 0

  constructor(state: RegistryState, fetch: FetchSchema | undefined) {
    this.#state = state
    this.#fetch = fetch
  }

  /** Fetches what a schema needs. What else is wrong with it is for others to tell. */
  async prepare(run: () => unknown): Promise<void> {
    await this.with(run).catch(() => undefined)
  }

  /** Runs what needs schemas, again each time that one more is there. */
  async with<T>(run: () => T | Promise<T>): Promise<T> {
    for (let count = 0; ; count++) {
      try {
        return await run()
      } catch (error) {
        const address = unknownAddress(error)
        if (address === undefined || this.#fetch === undefined || count === FETCHES_MAX) throw error
        const text = await this.#bring(address, this.#fetch)
        if (text === undefined) throw error
        this.#state.remoteSchemas.set(address, text)
      }
    }
  }

  async #bring(address: string, fetch: FetchSchema): Promise<string | undefined> {
    try {
      const text = await fetch(address)
      if (text === undefined) return undefined
      parseJson(text)
      this.#size += text.length
      if (this.#size <= CHARACTERS_MAX) return text
    } catch (cause) {
      const problem = `Invalid schema: ${address}, which it refers to, cannot be had: ${(cause as Error).message}`
      throw new RegistryError('invalidSchema', problem, { cause })
    }
    throw new RegistryError('tooLarge', 'The registry has fetched as many schemas as it keeps; use references instead')
  }
}

function unknownAddress(error: unknown): string | undefined {
  const cause = error instanceof RegistryError ? error.cause : undefined
  if (cause instanceof RegistryError) return unknownAddress(cause)
  return cause instanceof UnknownSchemaError && /^https?:/.test(cause.address) ? cause.address : undefined
}
