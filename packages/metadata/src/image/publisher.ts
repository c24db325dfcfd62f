import type { MetadataImage } from './image.ts'
import type { ImageChanges } from './image-changes.ts'

/** Delivers committed metadata images, in order, to the components of a broker. */
export interface MetadataPublisher {
  /** The newest published image. */
  readonly image: MetadataImage
  /**
   * Calls `listener` for each later image, in order. Publishing awaits the listener, so a metadata request normally gets its
   * response only after every listener has acted on it, for example by creating the log of a new topic. Returns a
   * function that unsubscribes.
   */
  subscribe(listener: MetadataListener): () => void
  /**
   * Calls `listener` after `image` has changed. The listener must not block or throw. Returns a function that
   * unsubscribes.
   */
  onMoved(listener: (image: MetadataImage) => void): () => void
}

export type MetadataListener = (image: MetadataImage, changes: ImageChanges) => void | Promise<void>
