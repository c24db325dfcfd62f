import type { Clock, Metrics } from '@ottla/platform'
import type { RemoteLog } from './remote-log.ts'
import { measureUncopiedBytes } from './remote-retention.ts'
import { type TieringLevels, tieringMetrics } from './tiering-metrics.ts'

export function measureLevels(remote: RemoteLog, clock: Clock): TieringLevels {
  const startedMs = clock.monotonicMs()
  const { segments, log } = remote
  const uncopied = log.config.tiering?.isCopying ? remote.uncopied : []
  const deleting = [...(segments?.segments({ isUnfinished: true, state: 'delete-started' }) ?? [])]
  const sum = (all: readonly { readonly sizeBytes: number }[]) => all.reduce((total, each) => total + each.sizeBytes, 0)
  const uncopiedAgeMs = log.config.tiering?.isCopying ? Math.round(log.ageOfSegmentAt(remote.copiedEndOffset)) : 0
  return {
    uncopiedAgeMs,
    overdueAgeMs: remote.isCopyDelayed ? 0 : Math.max(uncopiedAgeMs - log.config.segmentMs, 0),
    copyLagBytes: sum(uncopied),
    copyLagSegments: uncopied.length,
    copyDueSegments: remote.isCopyDelayed ? 0 : uncopied.length,
    deleteLagBytes: sum(deleting),
    deleteLagSegments: deleting.length,
    sizeBytes: segments?.finishedBytes ?? 0,
    segmentCount: segments?.segmentCount ?? 0,
    computationMs: Math.round(clock.monotonicMs() - startedMs),
  }
}

/** Registers the metrics that compare each led partition with its size limits. */
export function observeRetention(metrics: Metrics, led: () => readonly RemoteLog[]): void {
  const percentOf = (sizeBytes: number, limit = 0) => (limit > 0 ? Math.floor((100 * sizeBytes) / limit) : 0)
  const each = (read: (remote: RemoteLog) => number) => () =>
    led().map((remote) => ({
      labels: { topic: remote.id.topic, partition: String(remote.id.partition) },
      value: read(remote),
    }))
  metrics.observeAll?.(
    tieringMetrics.retentionSize,
    each((remote) =>
      percentOf(measureUncopiedBytes(remote) + (remote.segments?.finishedBytes ?? 0), remote.log.config.retentionBytes),
    ),
  )
  metrics.observeAll?.(
    tieringMetrics.localRetentionSize,
    each(({ log }) => percentOf(log.sizeBytes, log.config.tiering?.localRetentionBytes)),
  )
}
