import type { ProduceResult } from '../../replica/replicas.ts'
import { checkBatchSchemas } from '../../replica/schema-check.ts'
import type { RequestContext } from '../../server/context.ts'
import type { RequestedPartition } from './requested-partition.ts'

/**
 * Validates records against their subject's schemas, for topics that require it, and sets the result of each rejected
 * partition. Returns a promise only if a schema lookup or decompression is asynchronous.
 */
export function checkSchemas(asked: readonly RequestedPartition[], context: RequestContext): Promise<void> | undefined {
  const topics = context.access.topics.withSchemas
  if (topics.size === 0) return undefined
  const waiting: Promise<void>[] = []
  for (const partition of asked) {
    const schemas = partition.result === undefined ? topics.get(partition.topic!.name) : undefined
    if (schemas === undefined) continue
    const result = checkBatchSchemas(partition.records!, schemas, context.broker.schemaIds)
    if (result instanceof Promise) waiting.push(result.then((late) => reject(partition, late)))
    else reject(partition, result)
  }
  return waiting.length === 0 ? undefined : Promise.all(waiting).then(() => undefined)
}

function reject(partition: RequestedPartition, result: ProduceResult | undefined): void {
  partition.result = result
  if (result?.errorName === 'REQUEST_TIMED_OUT' && result.errorMessage !== null)
    partition.rejectionText = result.errorMessage
}
