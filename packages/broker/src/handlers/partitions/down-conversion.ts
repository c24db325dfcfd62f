import { type ErrorName, joinBytes } from '@ottla/protocol'
import { DECOMPRESSED_BYTES_MAX, DecompressionError } from '@ottla/protocol/compression'
import { BatchCursor, CorruptBatchError, DownConversionError, downConvert } from '@ottla/protocol/record'
import { withinLimit } from '@ottla/storage'
import type { AuthorizedTopic } from '../../access/authorized.ts'
import type { FetchFromReplicas, FetchResult } from '../../replica/replicas.ts'
import type { RequestContext } from '../../server/context.ts'

/**
 * Down-converts fetched records for old consumers: to magic 0 for Fetch versions 0 and 1, and to magic 1 for versions 2
 * and 3. Does nothing for later versions.
 */
export function convertForOldConsumer(
  asked: readonly Convertible[],
  context: RequestContext,
): Promise<void> | undefined {
  if (context.apiVersion >= 4) return undefined
  const toMagic = context.apiVersion >= 2 ? 1 : 0
  return Promise.all(
    asked.map(async (partition) => {
      partition.result = await convert(partition, toMagic, context)
    }),
  ).then(() => undefined)
}

interface Convertible {
  readonly topic: AuthorizedTopic | undefined
  readonly toReplica: FetchFromReplicas['partitions'][number] | undefined
  result: FetchResult | undefined
}

async function convert({ topic, result, toReplica }: Convertible, toMagic: 0 | 1, context: RequestContext) {
  if (result === undefined || result.records.length === 0 || topic === undefined) return result
  if (!context.access.topics.configOf(topic).messageDownconversionEnable) {
    return failed(result, 'UNSUPPORTED_VERSION')
  }
  try {
    const batches = beforeZstd(joinBytes(result.records))
    const records = await withinLimit(DECOMPRESSED_BYTES_MAX, (limitBytes) =>
      downConvert(batches, { toMagic, limitBytes, firstOffset: toReplica!.fetchOffset }),
    )
    context.broker.topicMeter?.convertedForConsumer(topic.name, batches)
    return { ...result, records: [records] }
  } catch (error) {
    if (error instanceof DownConversionError) return failed(result, 'UNSUPPORTED_COMPRESSION_TYPE')
    if (error instanceof CorruptBatchError || error instanceof DecompressionError) {
      return failed(result, 'CORRUPT_MESSAGE')
    }
    throw error
  }
}

/**
 * Returns the batches before the first zstd batch, which old consumers cannot read. The conversion then fails only if
 * zstd comes first, so the consumer still gets all the records before it.
 */
function beforeZstd(bytes: Uint8Array): Uint8Array {
  const cursor = new BatchCursor(bytes)
  let hasRecords = false
  while (cursor.moveNext()) {
    const { position, compression, isControl } = cursor.view
    if (compression === 'zstd') return hasRecords ? bytes.subarray(0, position) : bytes
    if (!isControl) hasRecords = true
  }
  return bytes
}

function failed(result: FetchResult, errorName: ErrorName): FetchResult {
  return { ...result, errorName, records: [] }
}
