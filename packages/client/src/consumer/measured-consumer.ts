import type { MeasuredConsumer } from '../metrics/client-metrics.ts'
import type { ConsumerParts } from './consumer-parts.ts'
import type { RecordWaiter } from './record-waiter.ts'

/** Exposes a consumer's state to the metrics. Values are computed when they are read. */
export function measuredConsumer(parts: ConsumerParts, waiter: RecordWaiter): MeasuredConsumer {
  const { config, assignment, source, fetcher } = parts
  return {
    get labels() {
      return {
        group_id: config.groupId,
        group_instance_id: config.groupInstanceId,
        group_member_id: parts.membership()?.committer?.memberId,
        client_rack: config.clientRack === '' ? undefined : config.clientRack,
      }
    },
    get assignedCount() {
      return assignment.partitions.length
    },
    get idleMs() {
      return waiter.idleMs
    },
    get recordCount() {
      return source.recordCount
    },
    get byteCount() {
      return fetcher.fetchedBytes
    },
    get lagMax() {
      const lags = assignment.partitions.flatMap(({ position, highWatermark }) =>
        position === undefined || highWatermark < 0 ? [] : [Math.max(highWatermark - position, 0)],
      )
      return lags.length === 0 ? undefined : Math.max(...lags)
    },
  }
}
