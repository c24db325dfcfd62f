import type { Health } from '../health.ts'
import type { MeasuredConsumer } from '../metrics/client-metrics.ts'
import type { ConsumerParts } from './consumer-parts.ts'
import type { LagWatch } from './lag-watch.ts'
import type { RecordWaiter } from './record-waiter.ts'

/** Exposes a consumer's state to the metrics. Values are computed when they are read. */
export function measuredConsumer(
  parts: ConsumerParts,
  waiter: RecordWaiter,
  lags: LagWatch,
  checkHealth: () => Health,
): MeasuredConsumer {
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
      const known = assignment.partitions.flatMap((partition) => lags.recentLag(partition) ?? [])
      return known.length === 0 ? undefined : known.reduce((one, other) => Math.max(one, other))
    },
    readWork: () => parts.watch.readWork('consumer', checkHealth),
    readPartitions() {
      lags.start()
      return assignment.partitions.map((one) => ({
        tags: { group: config.groupId ?? '', topic: one.topic, partition: String(one.partition) },
        lag: lags.recentLag(one),
        recordCount: one.buffer.recordCount,
      }))
    },
  }
}
