import { KafkaError } from '@ottla/protocol'
import { kafkaJSErrorOf } from '../translate-error.ts'

/** How many replicas have to have a message before it counts as written: all of them (-1), the leader, or none. */
export function acksSetting(acks: number): 'all' | '0' | '1' {
  if (acks === -1) return 'all'
  if (acks === 0) return '0'
  if (acks === 1) return '1'
  throw kafkaJSErrorOf(new KafkaError('INVALID_REQUIRED_ACKS', `acks=${acks}: expected -1, 0 or 1`))
}
