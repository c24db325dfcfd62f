const DAY_MS = 86_400_000
const DAYS_CACHED_MAX = 50_000

/** Converts between instants and the wall-clock times that columns without a zone hold. */
export class TimeZone {
  static readonly utc = new TimeZone(0)

  readonly #rule: number | Intl.DateTimeFormat
  /** The offset at the start of each day. Asking Intl for every value would be slower than the database. */
  readonly #days = new Map<number, number>()

  /** Takes `Europe/Berlin`, `UTC`, `GMT+2` and `+05:30`; gives `undefined` for an unknown name. */
  static named(name: string): TimeZone | undefined {
    if (/^(UTC|GMT|Z)$/i.test(name)) return TimeZone.utc
    const [, sign, hours, minutes = '0'] = /^(?:UTC|GMT)?([+-])([01]?\d)(?::?([0-5]\d))?$/i.exec(name) ?? []
    if (sign !== undefined) return new TimeZone(Number(`${sign}1`) * (Number(hours) * 60 + Number(minutes)) * 60_000)
    try {
      return new TimeZone(new Intl.DateTimeFormat('en-US', { timeZone: name, timeZoneName: 'longOffset' }))
    } catch (error) {
      if (error instanceof RangeError) return undefined
      throw error
    }
  }

  private constructor(rule: number | Intl.DateTimeFormat) {
    this.#rule = rule
  }

  /** Milliseconds east of UTC. */
  offsetAt(instantMs: number): number {
    const rule = this.#rule
    if (typeof rule === 'number') return rule
    const day = Math.floor(instantMs / DAY_MS)
    const offset = this.#offsetOfDay(rule, day)
    return offset === this.#offsetOfDay(rule, day + 1) ? offset : lookUp(rule, instantMs)
  }

  /** A time that occurs twice is the first of the two. One that the clocks skip is read with the offset before the change. */
  instantOf(wallMs: number): number {
    const before = this.offsetAt(wallMs - DAY_MS)
    if (this.offsetAt(wallMs - before) === before) return wallMs - before
    const after = this.offsetAt(wallMs + DAY_MS)
    return wallMs - (this.offsetAt(wallMs - after) === after ? after : before)
  }

  #offsetOfDay(format: Intl.DateTimeFormat, day: number): number {
    let offset = this.#days.get(day)
    if (offset === undefined) {
      if (this.#days.size >= DAYS_CACHED_MAX) this.#days.clear()
      offset = lookUp(format, day * DAY_MS)
      this.#days.set(day, offset)
    }
    return offset
  }
}

function lookUp(format: Intl.DateTimeFormat, instantMs: number): number {
  const [, sign, hours, minutes, seconds = '0'] = /GMT([+-])(\d+):(\d+)(?::(\d+))?/.exec(format.format(instantMs)) ?? []
  if (sign === undefined) return 0
  return Number(`${sign}1`) * (Number(hours) * 3600 + Number(minutes) * 60 + Number(seconds)) * 1000
}
