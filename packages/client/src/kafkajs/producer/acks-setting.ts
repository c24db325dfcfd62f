import { KafkaError } from '@ottla/protocol'
import { kafkaJSErrorOf } from '../translate-error.ts'

/** Converts KafkaJS's numeric `acks` to the core producer's setting. */
export function acksSetting(acks: number): 'all' | '0' | '1' {
  if (acks === -1) return 'all'
  if (acks === 0) return '0'
  if (acks === 1) return '1'
  throw kafkaJSErrorOf(new KafkaError('INVALID_REQUIRED_ACKS', `acks=${acks}: expected -1, 0 or 1`))
}
