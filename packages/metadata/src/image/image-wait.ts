import type { Clock } from '@ottla/platform'
import type { MetadataImage } from './image.ts'
import type { MetadataPublisher } from './publisher.ts'

export interface ImageWaitOptions {
  readonly metadata: Pick<MetadataPublisher, 'image' | 'onMoved'>
  readonly clock: Clock
  readonly timeoutMs: number
}

/** The first published image for which `holds` is true, from now on; `undefined` where none comes in time. */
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
