export { JavaFormatError } from '../format-error.ts'
export {
  type Calendar,
  type CalendarDay,
  DAY_MS,
  fromEpochDay,
  monthNames,
  toEpochDay,
  weekdayNames,
  weekdayOf,
} from './calendar.ts'
export { type PatternField, type PatternPart, parseDatePattern } from './date-pattern.ts'
export { DateTimeFormatter, type ParsedDateTime } from './java-time/date-time-formatter.ts'
export { JodaDateFormat } from './joda-date-format.ts'
export { SimpleDateFormat, type SimpleDateFormatOptions } from './simple-date-format.ts'
export { parseZoneAt } from './zone-names.ts'
