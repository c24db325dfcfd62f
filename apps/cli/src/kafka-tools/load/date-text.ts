import { JavaFormatError, SimpleDateFormat } from '@ottla/java-compat/dates'
import { TimeZone } from '@ottla/java-compat/time-zone'
import { UsageError } from '../../errors/report.ts'

/** Compiles the pattern of `--date-format`. Times are printed in the zone of the machine, as by Kafka's tools. */
export function localDateFormat(pattern: string): SimpleDateFormat {
  try {
    return new SimpleDateFormat(pattern, { zone: TimeZone.system() })
  } catch (cause) {
    if (!(cause instanceof JavaFormatError)) throw cause
    throw new UsageError(`--date-format: ${cause.message}`, { cause })
  }
}
