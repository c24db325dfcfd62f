import type { Counter, Logger } from '@ottla/platform'
import type { MetadataImage } from '../image/image.ts'
import type { ImageChanges } from '../image/image-changes.ts'
import type { MetadataListener, MetadataPublisher } from '../image/publisher.ts'

/**
 * Publishes one image after the other: each listener in the order of subscription, then `image` moves.
 * So a topic shows in `image` only when its logs are there.
 */
export class ImagePublisher implements MetadataPublisher {
  readonly #listeners = new Set<MetadataListener>()
  readonly #onMoved = new Set<(image: MetadataImage) => void>()
  readonly #logger: Logger
  readonly #errors: Counter | undefined
  #image: MetadataImage
  #last: Promise<void> = Promise.resolve()

  constructor(image: MetadataImage, logger: Logger, errors?: Counter) {
    this.#errors = errors
    this.#image = image
    this.#logger = logger
  }

  get image(): MetadataImage {
    return this.#image
  }

  /**
   * A listener that subscribes while an image is being published gets that one too, for it has read the
   * one before: a set is walked to its end, whatever is added meanwhile.
   */
  subscribe(listener: MetadataListener): () => void {
    this.#listeners.add(listener)
    return () => {
      this.#listeners.delete(listener)
    }
  }

  onMoved(listener: (image: MetadataImage) => void): () => void {
    this.#onMoved.add(listener)
    return () => {
      this.#onMoved.delete(listener)
    }
  }

  /** Resolves when this image, and all before it, are published. Never rejects. */
  publish(image: MetadataImage, changes: ImageChanges): Promise<void> {
    this.#last = this.#last.then(() => this.#publishNow(image, changes))
    return this.#last
  }

  async #publishNow(image: MetadataImage, changes: ImageChanges): Promise<void> {
    for (const listener of this.#listeners) {
      try {
        await listener(image, changes)
      } catch (error) {
        // What is committed cannot be refused. The part that failed is behind from here on, the others are not.
        this.#logger.error({ error, offset: image.offset }, 'a metadata listener failed')
        this.#errors?.add(1)
      }
    }
    this.#image = image
    for (const listener of this.#onMoved) listener(image)
  }
}
