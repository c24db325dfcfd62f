import { KafkaError } from '@ottla/protocol'

/**
 * Throws the `KafkaError` for a non-zero error code. `detail` is the affected resource or the broker's error message.
 */
export function throwIfFailed(errorCode: number, detail?: string | null): void {
  const error = KafkaError.fromCode(errorCode, detail ?? undefined)
  if (error !== undefined) throw error
}
