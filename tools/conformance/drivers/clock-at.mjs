/** A preload script that shifts the wall clock by OTTLA_CLOCK_AHEAD_MS. Monotonic time and timers are unaffected. */
const aheadMs = Number(process.env.OTTLA_CLOCK_AHEAD_MS)
const RealDate = Date

globalThis.Date = class ShiftedDate extends RealDate {
  constructor(...args) {
    if (args.length === 0) super(RealDate.now() + aheadMs)
    else super(...args)
  }

  static now() {
    return RealDate.now() + aheadMs
  }
}
