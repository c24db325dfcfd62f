import { errorNameOf, errorText, KafkaError } from '@ottla/protocol'

/**
 * Builds the error for a partition's error code, with the broker's message or otherwise the code's standard
 * description.
 */
export function partitionError(code: number, topic: string, partition: number, message?: string | null): KafkaError {
  const errorName = errorNameOf(code)
  return new KafkaError(errorName, `${topic}-${partition}: ${message ?? errorText(errorName)}`)
}
