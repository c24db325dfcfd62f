import type { Clock } from '@ottla/platform'
import type { MetadataImage } from './image.ts'
import type { MetadataPublisher } from './publisher.ts'

export interface ImageWaitOptions {
  readonly metadata: Pick<MetadataPublisher, 'image' | 'onMoved'>
  readonly clock: Clock
  readonly timeoutMs: number
}

/**
 * Waits for a published image, starting with the current one, for which `holds` is true. Resolves to `undefined` on
 * timeout.
 */
export function imageWhere(
  { metadata, clock, timeoutMs }: ImageWaitOptions,
  holds: (image: MetadataImage) => boolean,
): Promise<MetadataImage | undefined> {
  if (holds(metadata.image)) return Promise.resolve(metadata.image)
  return new Promise((resolve) => {
    const end = (image: MetadataImage | undefined) => {
      unsubscribe()
      timer.cancel()
      resolve(image)
    }
    const unsubscribe = metadata.onMoved((image) => {
      if (holds(image)) end(image)
    })
    const timer = clock.setTimer(timeoutMs, () => end(undefined))
  })
}
