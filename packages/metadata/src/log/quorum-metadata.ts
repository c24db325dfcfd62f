import type { BrokerConfig } from '@ottla/broker-config'
import type { Clock, Logger, Metrics } from '@ottla/platform'
import type { QuorumListener } from '@ottla/raft'
import { EMPTY_IMAGE } from '../image/image.ts'
import { type LoaderMeter, loaderMeter } from './loader-metrics.ts'
import { MetadataLoader } from './metadata-loader.ts'
import type { MetadataQuorum } from './metadata-quorum.ts'
import type { Replayed } from './replay.ts'
import { SnapshotKeeper } from './snapshot-keeper.ts'

export type FoundMetadata = Omit<Replayed, 'hasRecords' | 'damaged'>

export interface QuorumMetadataOptions {
  readonly quorum: MetadataQuorum
  /** The metadata that is known to be committed at startup, with the snapshot that it was loaded from. */
  readonly found: FoundMetadata
  readonly config: BrokerConfig
  readonly clock: Clock
  readonly logger: Logger
  readonly metrics?: Metrics | undefined
}

/** Returns the empty initial state of a node that must learn from its quorum which records are committed. */
export async function stateBefore({ snapshots }: Pick<MetadataQuorum, 'snapshots'>): Promise<FoundMetadata> {
  return {
    image: EMPTY_IMAGE,
    hasOpenTransaction: false,
    openTransaction: undefined,
    snapshot: (await snapshots.listSnapshots()).at(-1),
    bytesSinceSnapshot: 0,
  }
}

/** The leadership callbacks of a node that never leads. */
const NOT_LEADING: Pick<QuorumListener, 'becameLeader' | 'resigned'> = { becameLeader() {}, resigned() {} }

/** Connects a node to the quorum: builds images from the committed records, and periodically writes snapshots. */
export class QuorumMetadata {
  readonly loader: MetadataLoader
  readonly #quorum: MetadataQuorum
  readonly #foundOffset: number
  readonly #keeper: SnapshotKeeper
  readonly #meter: LoaderMeter

  constructor({ quorum, found, config, clock, logger, metrics }: QuorumMetadataOptions) {
    this.#meter = loaderMeter(clock, metrics)
    this.#quorum = quorum
    this.#foundOffset = found.image.offset + 1
    this.#keeper = new SnapshotKeeper(
      {
        log: quorum.snapshots,
        clock,
        logger,
        recordBytesMax: config.metadataLogMaxRecordBytesBetweenSnapshots,
        intervalMs: config.metadataLogMaxSnapshotIntervalMs,
        retentionBytes: config.metadataMaxRetentionBytes,
        retentionMs: config.metadataMaxRetentionMs,
        onWritten: this.#meter.onSnapshotWritten,
      },
      { ...found, damaged: quorum.damagedSnapshots },
    )
    this.loader = new MetadataLoader(found, {
      onLoaded: (image, sizeBytes) => this.#keeper.committed(image, sizeBytes),
      applyErrors: this.#meter.applyErrors,
      logger,
    })
  }

  /** Joins the quorum and starts loading committed records. */
  start(leading = NOT_LEADING): void {
    const { loader } = this
    this.#quorum.start(
      {
        committed: (batches) => this.#meter.measure(loader, () => loader.committed(batches)),
        snapshot: (id, snapshot) => {
          loader.restore(id, snapshot)
          this.#meter.snapshotLoads.add(1)
        },
        becameLeader: (epoch) => leading.becameLeader(epoch),
        resigned: (reason) => leading.resigned(reason),
      },
      this.#foundOffset,
    )
  }

  stop(): Promise<void> {
    return this.#keeper.stop()
  }
}
