/** One term of a `partition-by` setting, such as `day(created)`, `bucket(id, 16)` or `region`. */
export interface PartitionTerm {
  readonly column: string
  readonly transform: string
}

/** Parses the syntax of Apache's sink. Returns undefined if a term is invalid. */
export function parsePartitionTerms(setting: string): PartitionTerm[] | undefined {
  const terms = setting.trim() === '' ? [] : setting.split(/,(?![^()]*\))/).map((term) => parseTerm(term.trim()))
  return terms.every((term) => term !== undefined) ? terms : undefined
}

function parseTerm(term: string): PartitionTerm | undefined {
  const time = /^(year|month|day|hour)s?\(([^(),]+)\)$/.exec(term)
  if (time !== null) return { column: time[2]!.trim(), transform: time[1]! }
  const sized = /^(bucket|truncate)\(([^(),]+), *([1-9]\d{0,8}) *\)$/.exec(term)
  if (sized !== null) return { column: sized[2]!.trim(), transform: `${sized[1]}[${sized[3]}]` }
  return /^[^()]+$/.test(term) ? { column: term, transform: 'identity' } : undefined
}
