import type { MetadataImage } from '@ottla/metadata'
import type { Logger } from '@ottla/platform'
import type { Controller } from '../api/controller.ts'
import { missingAssignments, type ReplicaPlaces } from '../operations/directories.ts'

export interface DirectoryReporterOptions extends ReplicaPlaces {
  readonly controller: Controller
  readonly logger: Logger
  readonly brokerId: number
  /** Returns the epoch of the current broker registration, or -1 if there is none. */
  readonly brokerEpoch: () => number
  /**
   * Calls `retry` with the current image after a backoff. A failed report must be retried, because a replica on a
   * replaced disk cannot join the ISR until its directory is reported.
   */
  readonly retryLater?: (retry: (image: MetadataImage) => void) => void
}

/**
 * Reports the log directories of this broker's replicas to the controller if the metadata differs. One request is in
 * flight at a time; after its response, the newest image is checked.
 */
export class DirectoryReporter {
  readonly #options: DirectoryReporterOptions
  #reporting: Promise<void> | undefined
  /** The newest image that has not been checked yet. */
  #image: MetadataImage | undefined
  #isRetryScheduled = false

  constructor(options: DirectoryReporterOptions) {
    this.#options = options
  }

  /**
   * Compares the log directories in an image with the actual ones, and reports any differences. The logs of the image
   * must already exist. The method does not block, so a metadata listener may call it.
   */
  check(image: MetadataImage): void {
    if (this.#options.brokerEpoch() < 0) return
    this.#image = image
    this.#reporting ??= this.#report().finally(() => {
      this.#reporting = undefined
    })
  }

  /** Resolves when no report is in flight. */
  async idle(): Promise<void> {
    await this.#reporting
  }

  async #report(): Promise<void> {
    const { controller, brokerId, brokerEpoch, logger } = this.#options
    for (let image = this.#image; image !== undefined; image = this.#image) {
      this.#image = undefined
      const directories = missingAssignments(image, brokerId, this.#options)
      if (directories.length === 0) continue
      try {
        const request = { brokerId, brokerEpoch: brokerEpoch(), directories }
        await controller.assignReplicasToDirs(request, { apiVersion: 0, principal: 'User:ANONYMOUS' })
      } catch (error) {
        logger.warn({ brokerId, error }, 'reporting replica directories failed; retrying')
        this.#scheduleRetry()
      }
    }
  }

  #scheduleRetry(): void {
    if (this.#isRetryScheduled) return
    this.#isRetryScheduled = true
    this.#options.retryLater?.((image) => {
      this.#isRetryScheduled = false
      this.check(image)
    })
  }
}
