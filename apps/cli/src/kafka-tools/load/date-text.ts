import { JavaFormatError, SimpleDateFormat } from '@ottla/java-compat/dates'
import { TimeZone } from '@ottla/java-compat/time-zone'
import { UsageError } from '../../errors/report.ts'

/** Compiles the `--date-format` pattern. Like Kafka's tools, it prints times in the local time zone. */
export function localDateFormat(pattern: string): SimpleDateFormat {
  try {
    return new SimpleDateFormat(pattern, { zone: TimeZone.system() })
  } catch (cause) {
    if (!(cause instanceof JavaFormatError)) throw cause
    throw new UsageError(`--date-format: ${cause.message}`, { cause })
  }
}
