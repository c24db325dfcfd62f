/** A date with a time of day and no time zone. MySQL allows a month or a day of zero. */
export interface CivilTime {
  readonly year: number
  readonly month: number
  readonly day: number
  /** Microseconds since midnight. */
  readonly micros: number
}

/**
 * A column's value in the form that the binlog, a query result and a default in DDL are all decoded to:
 *
 * ```text
 * integer, float, year            number, or bigint beyond 2^53
 * decimal                         string with all digits of the scale
 * date, datetime                  CivilTime
 * time                            number of microseconds
 * timestamp                       ISO 8601 string in UTC, or ZERO_TIMESTAMP
 * text, enum, set, json, address  string
 * binary, bit, geometry, point    Buffer, as the server stores it
 * ```
 */
export type Cell = number | bigint | string | Buffer | CivilTime

/** The cell for the TIMESTAMP `0000-00-00 00:00:00`. */
export const ZERO_TIMESTAMP = ''

/** A table's row. A cell is undefined if a query did not select its column. */
export type Row = (Cell | null | undefined)[]

/** Formats a non-negative integer with leading zeros. */
export function pad(value: number, length: number): string {
  return String(value).padStart(length, '0')
}
