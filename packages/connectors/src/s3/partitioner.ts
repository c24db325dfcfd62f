import { DataError, type SinkRecord, type TaskContext } from '@ottla/connect'
import { described } from '@ottla/connect/formats'
import { DAY_MS, JodaDateFormat } from '@ottla/java-compat/dates'
import { TimeZone } from '@ottla/java-compat/time-zone'
import { fieldAt } from '../records/field-at.ts'
import { DateReader } from '../text/date-reader.ts'
import { partitionerName, type S3Settings } from './settings.ts'

export interface Partitioner {
  readonly zone: TimeZone
  readonly isByTime: boolean
  /** Returns the record's time for partitioning and rotation, or 0 if neither needs it. */
  timeOf(record: SinkRecord): number
  folderOf(record: SinkRecord, timeMs: number): string
}

/** The largest time that a Date can hold, with a margin for time zone offsets. */
const TIME_MS_MAX = 8.64e15 - 2 * DAY_MS

export function partitionerOf(settings: S3Settings, context: TaskContext): Partitioner {
  const zone = TimeZone.of(settings.timezone || 'UTC')
  const name = partitionerName(settings)
  const isByTime = name !== 'DefaultPartitioner' && name !== 'FieldPartitioner'
  const timeOf = isByTime || settings['rotate.interval.ms'] > 0 ? extractorOf(settings, zone, context) : () => 0
  const folderOf = isByTime
    ? timeFolders(settings, zone)
    : name === 'FieldPartitioner'
      ? fieldFolders(settings)
      : (record: SinkRecord) => `partition=${record.partition}`
  return { zone, isByTime, timeOf, folderOf }
}

function extractorOf(settings: S3Settings, zone: TimeZone, context: TaskContext): Partitioner['timeOf'] {
  const { clock } = context.platform
  const { 'timestamp.extractor': extractor, 'timestamp.field': field } = settings
  if (extractor === 'Wallclock') return () => clock.now()
  const dates = new DateReader([], zone, clock.now())
  const source = extractor === 'Record' ? 'the timestamp of the record' : `the field ${field}`
  return (record) => {
    const value = extractor === 'Record' ? record.timestamp : fieldAt(record.value, field)
    const isNumeric = typeof value === 'number' || value instanceof Number || value instanceof Date
    const timeMs = typeof value === 'string' ? dates.timestamp(value) : isNumeric ? Number(value) : undefined
    if (timeMs !== undefined && Math.abs(timeMs) <= TIME_MS_MAX) return timeMs
    throw new DataError(`${source} is ${described(value)}, which is not a valid time`)
  }
}

function timeFolders(settings: S3Settings, zone: TimeZone): Partitioner['folderOf'] {
  const delimiter = settings['directory.delim'].replaceAll("'", "''")
  const daily = `'year'=YYYY'${delimiter}month'=MM'${delimiter}day'=dd`
  const fixed: Record<string, [number, string]> = {
    DailyPartitioner: [DAY_MS, daily],
    HourlyPartitioner: [3_600_000, `${daily}'${delimiter}hour'=HH`],
  }
  const [spanMs, pattern] = fixed[partitionerName(settings)] ?? [
    settings['partition.duration.ms'],
    settings['path.format'],
  ]
  const format = new JodaDateFormat(pattern, settings.locale.replace('_', '-') || 'en')
  let last = { startMs: Number.NaN, folder: '' }
  return (_record, timeMs) => {
    const startMs = Math.floor(zone.toLocal(timeMs) / spanMs) * spanMs
    if (startMs !== last.startMs) last = { startMs, folder: format.format(startMs).replace(/\/+$/, '') }
    return last.folder
  }
}

function fieldFolders(settings: S3Settings): Partitioner['folderOf'] {
  const folderOf = (record: SinkRecord, name: string) => {
    const value = fieldAt(record.value, name)
    if (value === undefined) throw new DataError(`the value does not have the field ${name} of partition.field.name`)
    if (typeof value === 'object' && value !== null && !(value instanceof Number))
      throw new DataError(
        `the field ${name} is ${described(value)}; a directory name needs a string, a number or a boolean`,
      )
    // Escape as Hive does, so that a slash in the data cannot select another directory, and readers decode the same value.
    return `${name}=${String(value).replace(/[/=%\\\p{Cc}]/gu, encodeURIComponent)}`
  }
  const names = settings['partition.field.name']
  return (record) => names.map((name) => folderOf(record, name)).join(settings['directory.delim'])
}
