import type { Logger } from '@ottla/platform'
import { describeMisspeltOptions } from '../config/unknown-options.ts'
import { jobOptionNames } from './job-options.ts'
import type { RecordToSend } from './queued-send.ts'

const fieldNames = ['key', 'value', 'headers', 'timestampMs', 'partition']
const CHECKED_NAMES_MAX = 100

/**
 * Warns once of each field that resembles a field of a record, such as `header`. Other fields are allowed, because
 * applications send consumed records as they are. `checked` collects the names that were seen.
 */
export function warnOfMisspeltFields(
  logger: Logger | undefined,
  records: readonly RecordToSend<unknown, unknown>[],
  checked: Set<string>,
): void {
  for (const record of records) {
    if (record?.value === undefined) continue
    for (const name in record) {
      if (name === 'value' || name === 'key' || checked.has(name) || checked.size >= CHECKED_NAMES_MAX) continue
      // A record may have both, but a later one may rely on the name that other clients use.
      if (name === 'timestamp' && record.timestampMs !== undefined) continue
      checked.add(name)
      const { key, value, headers, timestampMs, partition } = record
      const problem = jobOptionNames.includes(name)
        ? `${name} is not a field of a record; give it as in send(topic, record, { ${name} })`
        : describeMisspeltOptions('a record', { key, value, headers, timestampMs, partition, [name]: true }, fieldNames)
      if (problem !== undefined) logger?.warn({ problem }, 'ignoring an unknown option')
    }
  }
}
