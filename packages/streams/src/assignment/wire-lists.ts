import type { Reader, Writer } from '@ottla/protocol'
import { parseTaskId, type TaskId, taskIdOf } from './task-id.ts'

/**
 * The smallest size of a list element in the assignor's messages. It limits the allocation that a corrupt length can
 * cause.
 */
const ELEMENT_BYTES_MIN = 4

export function readList<T>(reader: Reader, read: () => T): T[] {
  return Array.from({ length: reader.arrayLength(ELEMENT_BYTES_MIN) }, read)
}

export function writeList<T>(writer: Writer, items: Iterable<T>, write: (item: T) => void): void {
  const list = [...items]
  writer.arrayLength(list.length)
  for (const item of list) write(item)
}

export function readTaskId(reader: Reader): TaskId {
  return taskIdOf(reader.int32(), reader.int32())
}

export function writeTaskId(writer: Writer, id: TaskId): void {
  const { subtopology, partition } = parseTaskId(id)
  writer.int32(subtopology)
  writer.int32(partition)
}
