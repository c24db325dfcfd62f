import type { Endpoint } from '@ottla/platform'
import type { BrokerAccess, Companion, CompanionContext } from './companion.ts'
import { startInThread } from './companion-thread.ts'

/** The `workerData` of the `--with rest` thread. */
export interface RestThreadData {
  readonly listener: Endpoint
  readonly access: BrokerAccess
  readonly registry: string | undefined
  /** The token for reading from the schema registry. Set only if the registry requires a login. */
  readonly readToken: string | undefined
}

/**
 * Runs the REST proxy in a worker thread of the broker's process, connected to the companion registry if there is one.
 */
export async function startRestCompanion({ listener, access, platform, find }: CompanionContext): Promise<Companion> {
  const registry = await find('schema-registry')
  const data: RestThreadData = { listener, access, registry: registry?.url, readToken: registry?.readToken }
  return startInThread('rest-thread', data, platform.logger)
}
