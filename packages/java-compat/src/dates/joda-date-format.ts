import { DAY_MS, fromEpochDay, toEpochDay, weekdayOf } from './calendar.ts'
import {
  compilePrinter,
  type Dialect,
  type Moment,
  numberField,
  type PrintField,
  sharedLetters,
  yearField,
  yearOfEra,
} from './date-printer.ts'

/**
 * Formats local times by a pattern of Joda-Time's `DateTimeFormat`. Unlike in `SimpleDateFormat`, the calendar and the weeks
 * are ISO's, `Y` is the year of the era, `x` the week year and `e` the day of the week. The letters for eras, centuries,
 * half days, fractions of a second and zones are not supported.
 *
 * @example
 * new JodaDateFormat("'year'=YYYY/'month'=MM").format(zone.toLocal(instantMs)) // 'year=2024/month=12'
 */
export class JodaDateFormat {
  readonly #print: ReturnType<typeof compilePrinter>

  /**
   * @param locale A BCP 47 tag, for the names of months and weekdays.
   * @throws JavaFormatError if the pattern is not valid.
   */
  constructor(pattern: string, locale = 'en') {
    const names = (field: 'month' | 'weekday', count: number): PrintField => {
      const format = new Intl.DateTimeFormat(locale, { timeZone: 'UTC', [field]: count > 3 ? 'long' : 'short' })
      return ({ epochDay }) => format.format(epochDay * DAY_MS)
    }
    // A two-digit year has no sign.
    const years =
      (read: (moment: Moment) => number, readShort = read): Dialect[string] =>
      (count) =>
        yearField(count === 2 ? (moment) => Math.abs(readShort(moment)) : read)(count)
    const letters: Dialect = {
      ...sharedLetters,
      y: years(({ year }) => year),
      Y: years(yearOfEra, ({ year }) => year),
      x: years((moment) => isoWeek(moment).year),
      w: numberField((moment) => isoWeek(moment).week),
      e: numberField(({ epochDay }) => weekdayOf(epochDay) || 7),
      E: (count) => names('weekday', count),
      M: (count) => (count > 2 ? names('month', count) : numberField(({ month }) => month)(count)),
    }
    this.#print = compilePrinter(pattern, letters, 'iso')
  }

  format(localMs: number): string {
    return this.#print(localMs, 0)
  }
}

/** An ISO week belongs to the year of its Thursday. */
function isoWeek({ epochDay }: Moment): { readonly year: number; readonly week: number } {
  const thursday = epochDay + 4 - (weekdayOf(epochDay) || 7)
  const { year } = fromEpochDay(thursday, 'iso')
  return { year, week: Math.floor((thursday - toEpochDay({ year, month: 1, day: 1 }, 'iso')) / 7) + 1 }
}
