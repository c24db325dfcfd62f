/** Zone abbreviations, in minutes east of UTC. Ambiguous names resolve as in Java. */
const zones: Readonly<Record<string, number>> = {
  UTC: 0,
  GMT: 0,
  UT: 0,
  WET: 0,
  WEST: 60,
  BST: 60,
  CET: 60,
  CEST: 120,
  EET: 120,
  EEST: 180,
  MSK: 180,
  IST: 330,
  SGT: 480,
  HKT: 480,
  AWST: 480,
  JST: 540,
  KST: 540,
  ACST: 570,
  AEST: 600,
  ACDT: 630,
  AEDT: 660,
  NZST: 720,
  NZDT: 780,
  EST: -300,
  EDT: -240,
  CST: -360,
  CDT: -300,
  MST: -420,
  MDT: -360,
  PST: -480,
  PDT: -420,
  AKST: -540,
  AKDT: -480,
  HST: -600,
}

/**
 * Parses a zone such as `+0530`, `GMT+5:30` or `CEST`, and returns its offset in milliseconds. If `isoCount` is set, parses an
 * ISO 8601 zone such as `Z` or `+05:30`, in the form for that number of pattern letters.
 */
export function parseZoneAt(text: string, start: number, isoCount: number): { value: number; end: number } | undefined {
  const form = isoCount > 0 ? isoForms[isoCount] : /(?:GMT)?([+-])(\d{1,2}):?(\d\d)|[A-Z]+/iy
  if (form === undefined) return undefined
  form.lastIndex = start
  const [whole, sign, hours, minutes = '0'] = form.exec(text) ?? []
  if (whole === undefined) return undefined
  const end = start + whole.length
  if (sign !== undefined) {
    return { value: (sign === '-' ? -1 : 1) * (60 * Number(hours) + Number(minutes)) * 60_000, end }
  }
  const name = whole.toUpperCase()
  if (isoCount > 0) return { value: 0, end }
  const offset = Object.hasOwn(zones, name) ? zones[name] : undefined
  return offset === undefined ? undefined : { value: offset * 60_000, end }
}

const isoForms: Readonly<Record<number, RegExp>> = {
  1: /([+-])(\d\d)|Z/y,
  2: /([+-])(\d\d)(\d\d)|Z/y,
  3: /([+-])(\d\d):(\d\d)|Z/y,
}
