import { shareClass } from '../shared-class.ts'

/** The largest absolute time value that a Date can hold. */
const DATE_MS_MAX = 8.64e15

/**
 * An instant outside the range of JavaScript's Date (beyond the year 275760). The inherited Date methods treat it as an
 * invalid date, so read it with `millisecondsOf`.
 */
export class FarDate extends Date {
  static {
    shareClass(FarDate, 'FarDate')
  }

  readonly milliseconds: bigint

  constructor(milliseconds: bigint) {
    super(Number.NaN)
    this.milliseconds = milliseconds
  }
}

/**
 * Creates a Date from any 64-bit count of milliseconds since the Unix epoch. Returns a FarDate if a Date cannot hold
 * it.
 */
export function dateOf(milliseconds: number | bigint): Date {
  const number = Number(milliseconds)
  return Math.abs(number) <= DATE_MS_MAX ? new Date(number) : new FarDate(BigInt(milliseconds))
}

/** Returns a Date's milliseconds since the Unix epoch, as a bigint for a FarDate. */
export function millisecondsOf(date: Date): number | bigint {
  return date instanceof FarDate ? date.milliseconds : date.getTime()
}
