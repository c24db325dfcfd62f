/** A connector keeps the `defaults` that it was created with, because others can change its types and the bytes of its keys. */
import type { Properties } from '../config/config-def.ts'
import { definedEntries } from '../config/properties.ts'
import { WORKER_NOTES } from '../storage/offset-store.ts'
import { OffsetAdmin } from './offset-admin.ts'
import type { GivenProperties } from './validation/validation.ts'
import type { WorkerParts } from './worker-parts.ts'

/** Adds `defaults` to settings that lack it: the connector's earlier value, or the worker's for a new connector. */
export async function inheritDefaults<Given extends GivenProperties>(parts: WorkerParts, given: Given): Promise<Given> {
  const properties = Object.fromEntries(definedEntries(given as Properties))
  if (given.defaults !== undefined || parts.plugins.findConnector(properties)?.config.defaults) return given
  const defaults = await findInherited(parts, properties)
  return defaults === undefined ? given : { ...given, defaults }
}

/** A standalone worker has no stored configs, and creates its connectors again at each start. */
export async function rememberDefaults(parts: WorkerParts, name: string, { defaults }: Properties): Promise<void> {
  if (parts.distributed !== undefined || defaults === undefined) return
  await parts.offsets.put(WORKER_NOTES, [{ partition: keyOf(name), offset: { defaults } }])
}

async function findInherited(parts: WorkerParts, properties: Properties): Promise<string | undefined> {
  const { name } = properties
  const ofWorker = parts.properties.defaults
  if (!name) return ofWorker
  const stored = parts.configs.state.connectors.get(name)
  if (stored !== undefined) return stored.defaults
  if (parts.distributed !== undefined) return ofWorker
  const remembered = await parts.offsets.get(WORKER_NOTES, keyOf(name))
  if (remembered) return String(remembered.defaults)
  if (ofWorker === undefined || (await new OffsetAdmin(parts, name, properties).read()).length === 0) return ofWorker
  parts.platform.logger.warn(
    { connector: name, defaults: ofWorker },
    "a connector that has run before does not take the worker's defaults; set defaults in the connector to change them",
  )
  return undefined
}

function keyOf(name: string) {
  return { defaults_of: name }
}
