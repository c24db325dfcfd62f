import type { Properties } from '../config/config-def.ts'
import { connectorContext } from '../define/context.ts'
import type { MapperPlugin } from '../plugin.ts'
import { type ConnectRecord, sourceRecord } from '../record.ts'

/**
 * Starts a transform, passes it the records one at a time, stops it, and returns its results. It rejects with the first error.
 *
 * @example
 * ```ts
 * import type { MapperPlugin } from '@ottla/connect'
 * import { runTransform } from '@ottla/connect/testing'
 *
 * declare const addCustomer: MapperPlugin
 *
 * const [record] = await runTransform(addCustomer, { url: 'http://127.0.0.1:3000' }, [{ value: { customerId: 7 } }])
 * console.log(record?.value)
 * ```
 */
export async function runTransform(
  plugin: MapperPlugin,
  properties: Properties,
  records: readonly Partial<ConnectRecord<unknown, unknown>>[],
): Promise<ConnectRecord[]> {
  const stopping = new AbortController()
  const context = connectorContext({ signal: stopping.signal })
  const mapper = plugin.create(properties)
  const results: ConnectRecord[][] = []
  await mapper.open(context)
  try {
    for (const record of records) results.push(await mapper.map(sourceRecord({ topic: 'items', ...record }), context))
    return results.flat()
  } finally {
    stopping.abort()
    await mapper.close()
  }
}
