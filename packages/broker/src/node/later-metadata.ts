import {
  decodeMetadataRecord,
  EMPTY_IMAGE,
  findUnsupportedFeature,
  type MetadataImage,
  type MetadataPublisher,
} from '@ottla/metadata'
import type { Logger } from '@ottla/platform'

/**
 * Watches for metadata that a later Kafka has written. An unsupported feature level stops the node, because the other
 * nodes rely on behaviour that it lacks. Unknown record types are only reported.
 */
export function watchLaterMetadata(metadata: MetadataPublisher, logger: Logger, stop: (error: Error) => void): void {
  let before = EMPTY_IMAGE
  const check = (image: MetadataImage) => {
    const error = image.features === before.features ? undefined : findUnsupportedFeature(image.features)
    const added = image.unknownRecords.slice(before.unknownRecords.length).map(decodeMetadataRecord)
    before = image
    if (error !== undefined) return stop(error)
    if (added.length === 0) return
    const recordTypes = [...new Set(added.flatMap(({ kind, value }) => (kind === 'unknown' ? value.apiKey : [])))]
    logger.warn(
      { records: added.length, recordTypes, remedy: 'upgrade Ottla' },
      'metadata records of unknown types are kept and have no effect',
    )
  }
  check(metadata.image)
  metadata.onMoved(check)
}
