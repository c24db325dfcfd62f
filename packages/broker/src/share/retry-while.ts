import { backoffAfter, type Clock, sleepOn } from '@ottla/platform'
import { KafkaError } from '@ottla/protocol'

const BACKOFF = { backoffMs: 20, backoffMaxMs: 1_000 }

/** Retries an operation with exponential backoff while `isRetried` accepts its `KafkaError`. */
export async function retryWhile<Result>(
  clock: Pick<Clock, 'setTimer'>,
  attempt: () => Promise<Result>,
  isRetried: (error: KafkaError, failureCount: number) => boolean,
): Promise<Result> {
  for (let failureCount = 1; ; failureCount += 1) {
    try {
      return await attempt()
    } catch (error) {
      if (!(error instanceof KafkaError && isRetried(error, failureCount))) throw error
    }
    await sleepOn(clock, backoffAfter(failureCount, BACKOFF))
  }
}
