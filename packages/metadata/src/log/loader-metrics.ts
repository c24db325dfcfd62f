import { type Clock, counter, defineMetrics, gauge, histogram, MetricRegistry, type Metrics } from '@ottla/platform'
import type { MetadataImage } from '../image/image.ts'

const APPLIED = 'kafka.server:type=broker-metadata-metrics,name='
const LISTENER = 'kafka.server:type=BrokerMetadataListener,name='
const SNAPSHOTS = 'kafka.server:type=SnapshotEmitter,name='

/** The metrics for loading the metadata log on this node. */
export const loaderMetrics = defineMetrics({
  lagMs: gauge(
    'kafka_server_metadata_last_applied_record_lag_ms',
    [],
    'Age of the newest metadata record at the time when this node loaded it.',
    `${APPLIED}last-applied-record-lag-ms`,
  ),
  applyErrors: counter(
    'kafka_server_metadata_apply_errors_total',
    [],
    'Changes of metadata that a part of this node failed to apply.',
    `${APPLIED}metadata-apply-error-count`,
  ),
  batchTimeMs: histogram(
    'kafka_server_metadata_batch_processing_time_ms',
    [],
    'Time to load the metadata records of one commit.',
    `${LISTENER}MetadataBatchProcessingTimeUs`,
  ),
  batchSize: histogram(
    'kafka_server_metadata_batch_size',
    [],
    'Metadata records in one commit.',
    `${LISTENER}MetadataBatchSizes`,
  ),
  newControllers: counter(
    'kafka_controller_new_active_controllers_total',
    [],
    'Changes of the controller epoch that this node has loaded.',
    'kafka.controller:type=KafkaController,name=NewActiveControllersCount',
  ),
  snapshotLoads: counter(
    'kafka_server_metadata_load_snapshots_total',
    [],
    'Snapshots that this node loaded in place of the metadata log.',
    'kafka.server:type=MetadataLoader,name=HandleLoadSnapshotCount',
  ),
  snapshotAgeMs: gauge(
    'kafka_server_latest_snapshot_generated_age_ms',
    [],
    'Time since this node wrote a metadata snapshot, or since it started.',
    `${SNAPSHOTS}LatestSnapshotGeneratedAgeMs`,
  ),
  snapshotBytes: gauge(
    'kafka_server_latest_snapshot_generated_bytes',
    [],
    'Size of the last metadata snapshot that this node wrote since it started.',
    `${SNAPSHOTS}LatestSnapshotGeneratedBytes`,
  ),
})

export type LoaderMeter = ReturnType<typeof loaderMeter>

export function loaderMeter(clock: Clock, metrics: Metrics = new MetricRegistry()) {
  const lagMs = metrics.gauge(loaderMetrics.lagMs)
  const batchTimeMs = metrics.histogram(loaderMetrics.batchTimeMs)
  const batchSize = metrics.histogram(loaderMetrics.batchSize)
  const newControllers = metrics.counter(loaderMetrics.newControllers)
  const snapshotBytes = metrics.gauge(loaderMetrics.snapshotBytes)
  let snapshotMs = clock.monotonicMs()
  metrics.observe(loaderMetrics.snapshotAgeMs, () => Math.round(clock.monotonicMs() - snapshotMs))
  return {
    applyErrors: metrics.counter(loaderMetrics.applyErrors),
    snapshotLoads: metrics.counter(loaderMetrics.snapshotLoads),

    onSnapshotWritten(sizeBytes: number): void {
      snapshotMs = clock.monotonicMs()
      snapshotBytes.set(sizeBytes)
    },

    /** Runs `load`, which advances the loader's image, and records the metrics for it. */
    measure(loader: { readonly image: MetadataImage }, load: () => void): void {
      const before = loader.image
      const startedMs = clock.monotonicMs()
      load()
      const after = loader.image
      if (after === before) return
      batchTimeMs.record(clock.monotonicMs() - startedMs)
      batchSize.record(after.offset - before.offset)
      lagMs.set(Math.max(0, clock.now() - after.timestampMs))
      if (after.epoch !== before.epoch) newControllers.add(1)
    },
  }
}
