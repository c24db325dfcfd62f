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
  /** All up to the end of this image is committed; that many bytes are new. Must not throw. */
  readonly onLoaded: (image: MetadataImage, sizeBytes: number) => void
  readonly logger: Logger
  /** Counts the images that a listener failed to apply. */
  readonly applyErrors?: Counter
}

/** What a leader has made of batches before they are committed. */
export interface PreparedImage {
  readonly batches: Uint8Array
  readonly image: MetadataImage
  readonly delta: MetadataDelta
}

/**
 * Turns committed batches into images and publishes them, from the start of a node to its end. It does not know whether its
 * node leads: a leader, a standby and a broker read the same bytes, and have the same image at the same offset.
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

  /** With all that is committed, published or not; without the records of a metadata transaction that has not ended. */
  get image(): MetadataImage {
    return this.#image
  }

  get hasOpenTransaction(): boolean {
    return this.#replay.hasOpenTransaction
  }

  get published(): MetadataPublisher {
    return this.#publisher
  }

  /** Resolves when all that is committed by now is published. */
  whenPublished(): Promise<void> {
    return this.#publishing
  }

  /**
   * A leader has replayed its records already. Where these very bytes are committed next, its image is taken: with many topics
   * a second replay would take as long as the first, which copies each map that changes.
   */
  prepare(prepared: PreparedImage): void {
    this.#prepared = prepared
  }

  /** Takes the next committed batches. Throws `MetadataError` for records that this node cannot follow. */
  committed(batches: Uint8Array): void {
    const prepared = this.#prepared
    this.#prepared = undefined
    if (prepared?.batches === batches && prepared.delta.base === this.#image && !this.hasOpenTransaction) {
      this.#load(prepared.image, prepared.delta, batches.length)
      return
    }
    const replay = this.#replay
    replay.add(batches)
    // An image is whole: one that ended inside a transaction could not be gone on from.
    if (replay.hasOpenTransaction) return
    const { image, bytesSinceSnapshot } = replay.result()
    this.#load(image, replay.delta, bytesSinceSnapshot)
  }

  /**
   * Takes a snapshot in the place of all that came before it: this node was so far behind that the log does not reach back.
   * Throws `MetadataError` for one that is not whole, and nothing has changed then.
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
