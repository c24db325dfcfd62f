import { ClientError } from '../../errors.ts'
import type { TopicPartition } from './topic-partition.ts'

type Field = 'offset' | 'startOffset'

/** Rejects a missing or invalid offset or partition. It would be encoded as 0, and the group would repeat or skip records. */
export function checkOffsets(
  offsets: readonly (TopicPartition & Partial<Record<Field, number>>)[],
  field: Field = 'offset',
): void {
  for (const { topic, partition, [field]: offset } of offsets) {
    if (isNumeric(offset) && isNumeric(partition)) continue
    const problem = isNumeric(offset)
      ? `the partition of ${topic} is ${partition}`
      : `the ${field} of ${topic}-${partition} is ${offset}`
    const text = `${problem}: expected { topic, partition, ${field} } with a number`
    throw new ClientError('invalid-argument', text)
  }
}

function isNumeric(value: unknown): boolean {
  return value !== null && !Number.isNaN(Number(value))
}
