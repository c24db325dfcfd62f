import type { Counter, Logger } from '@ottla/platform'
import type { MetadataImage } from '../image/image.ts'
import type { ImageChanges } from '../image/image-changes.ts'
import type { MetadataListener, MetadataPublisher } from '../image/publisher.ts'

/**
 * Publishes images in order. It calls each listener in subscription order and only then updates `image`, so a topic
 * appears in `image` only once its logs exist.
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
   * Adds a listener. A listener that subscribes while an image is being published also receives that image, because
   * `image` still returned the previous one when it subscribed. This works because iterating a `Set` visits elements
   * that are added meanwhile.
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

  /** Resolves when this image and all earlier ones are published. Never rejects. */
  publish(image: MetadataImage, changes: ImageChanges): Promise<void> {
    this.#last = this.#last.then(() => this.#publishNow(image, changes))
    return this.#last
  }

  async #publishNow(image: MetadataImage, changes: ImageChanges): Promise<void> {
    for (const listener of this.#listeners) {
      try {
        await listener(image, changes)
      } catch (error) {
        // A committed change cannot be rejected. The failed listener's component is now stale, but the others continue.
        this.#logger.error({ error, offset: image.offset }, 'a metadata listener failed')
        this.#errors?.add(1)
      }
    }
    this.#image = image
    for (const listener of this.#onMoved) listener(image)
  }
}
