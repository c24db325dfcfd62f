import { KafkaError } from '@ottla/protocol'

/** Throws INVALID_REQUEST if `isInvalid` is true. */
export function rejectIf(isInvalid: boolean, detail: string): void {
  if (isInvalid) throw new KafkaError('INVALID_REQUEST', detail)
}
