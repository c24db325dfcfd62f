import { StreamsError } from '../errors.ts'
import { deadLetterOf } from './dead-letters.ts'
import type { UntimelyRecord } from './settings.ts'
import type { RecordToProcess } from './task-host.ts'
import type { TaskWork } from './task-work.ts'

/** Passes a record that was skipped because of its time to the handler, and writes it to the topic for such records. */
export function divertUntimely(task: TaskWork, record: UntimelyRecord, source: RecordToProcess | undefined): void {
  const { lateRecordTopic, untimelyRecordHandler } = task.settings
  const replacement = untimelyRecordHandler?.(record)
  if (lateRecordTopic === undefined || source === undefined) return
  const letter = deadLetterOf(lateRecordTopic, source, new StreamsError('processing', record.message))
  const value = replacement === undefined ? letter.value : Buffer.from(replacement)
  // The topic might reject the record's own timestamp, or delete the record at once.
  task.host.send({ ...letter, timestamp: undefined, value, key: replacement === undefined ? letter.key : null })
}
