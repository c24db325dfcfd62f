import { ClientError } from '../../errors.ts'
import type { TopicPartition } from './topic-partition.ts'

type Field = 'offset' | 'startOffset'

/** Rejects a missing or invalid offset. It would be encoded as 0, and the group would read the whole partition again. */
export function checkOffsets(
  offsets: readonly (TopicPartition & Partial<Record<Field, number>>)[],
  field: Field = 'offset',
): void {
  for (const { topic, partition, [field]: offset } of offsets) {
    if (offset !== null && !Number.isNaN(Number(offset))) continue
    const text = `the ${field} of ${topic}-${partition} is ${offset}: expected { topic, partition, ${field} } with a number`
    throw new ClientError('invalid-argument', text)
  }
}
