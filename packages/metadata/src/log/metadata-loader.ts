import type { Counter, Logger } from '@ottla/platform'
import type { SnapshotId } from '@ottla/storage'
import type { MetadataDelta } from '../image/delta.ts'
import type { MetadataImage } from '../image/image.ts'
import { changesBetween, type ImageChanges } from '../image/image-changes.ts'
import type { MetadataPublisher } from '../image/publisher.ts'
import { ImagePublisher } from './image-publisher.ts'
import { Replay, type Replayed } from './replay.ts'
import { decodeSnapshot } from './snapshot.ts'

export interface MetadataLoaderOptions {
  /** Called with each committed image and the size of its new records. Must not throw. */
  readonly onLoaded: (image: MetadataImage, sizeBytes: number) => void
  readonly logger: Logger
  /** Counts the images that a listener failed to apply. */
  readonly applyErrors?: Counter
}

/** The batches that a leader is about to append, with the image and delta that they produce. */
export interface PreparedImage {
  readonly batches: Uint8Array
  readonly image: MetadataImage
  readonly delta: MetadataDelta
}

/**
 * Turns committed batches into images and publishes them. It works the same on the active controller, a standby and a
 * broker, so all nodes have the same image at the same offset.
 */
export class MetadataLoader {
  readonly #publisher: ImagePublisher
  readonly #onLoaded: MetadataLoaderOptions['onLoaded']
  #image: MetadataImage
  #replay: Replay
  #prepared: PreparedImage | undefined
  #publishing: Promise<void> = Promise.resolve()

  constructor(found: Pick<Replayed, 'image' | 'openTransaction'>, options: MetadataLoaderOptions) {
    this.#image = found.image
    this.#replay = new Replay(found.image, found.openTransaction)
    this.#publisher = new ImagePublisher(found.image, options.logger, options.applyErrors)
    this.#onLoaded = options.onLoaded
  }

  /** The image with all committed records, published or not, except those of an open metadata transaction. */
  get image(): MetadataImage {
    return this.#image
  }

  get hasOpenTransaction(): boolean {
    return this.#replay.hasOpenTransaction
  }

  get published(): MetadataPublisher {
    return this.#publisher
  }

  /** Resolves when all records committed so far are published. */
  whenPublished(): Promise<void> {
    return this.#publishing
  }

  /**
   * Offers the loader the image that the active controller built while running its operations. If the same bytes are
   * committed next, the loader reuses that image. This avoids replaying the records a second time, which is expensive
   * with many topics because it copies each changed map.
   */
  prepare(prepared: PreparedImage): void {
    this.#prepared = prepared
  }

  /** Applies the next committed batches. Throws `MetadataError` for records that cannot be replayed. */
  committed(batches: Uint8Array): void {
    const prepared = this.#prepared
    this.#prepared = undefined
    if (prepared?.batches === batches && prepared.delta.base === this.#image && !this.hasOpenTransaction) {
      this.#load(prepared.image, prepared.delta, batches.length)
      return
    }
    const replay = this.#replay
    replay.add(batches)
    // Do not build an image while a metadata transaction is open, because the replay could not continue from that
    // image.
    if (replay.hasOpenTransaction) return
    const { image, bytesSinceSnapshot } = replay.result()
    this.#load(image, replay.delta, bytesSinceSnapshot)
  }

  /**
   * Replaces the image with a snapshot, for a node that is behind the start of the log. Throws `MetadataError`, and
   * changes nothing, if the snapshot is incomplete.
   */
  restore({ offset, epoch }: SnapshotId, snapshot: Uint8Array): void {
    const image = decodeSnapshot(snapshot, { offset: offset - 1, epoch })
    this.#load(image, changesBetween(this.#image, image), 0)
  }

  #load(image: MetadataImage, changes: ImageChanges, sizeBytes: number): void {
    this.#image = image
    this.#replay = new Replay(image)
    this.#onLoaded(image, sizeBytes)
    this.#publishing = this.#publisher.publish(image, changes)
  }
}
