import { KafkaError } from '@ottla/protocol'
import { describeCode } from '../../errors.ts'

/** Throws the `KafkaError` for a non-zero error code. Without a message from the broker, it names the subject and the problem. */
export function throwIfFailed(errorCode: number, brokerMessage?: string | null, subject?: string): void {
  const error =
    subject === undefined
      ? KafkaError.fromCode(errorCode, brokerMessage || undefined)
      : describeCode(errorCode, subject, brokerMessage)
  if (error !== undefined) throw error
}
