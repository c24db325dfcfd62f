import { KafkaError } from '@ottla/protocol'

/** Fails a request with INVALID_REQUEST. */
export function rejectIf(isInvalid: boolean, detail: string): void {
  if (isInvalid) throw new KafkaError('INVALID_REQUEST', detail)
}
