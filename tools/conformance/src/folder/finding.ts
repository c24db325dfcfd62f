import { lineOf, type PlainRecord } from '../view/plain-record.ts'

/** The result of one comparison. */
export interface Finding {
  /** The partition, topic, group or cluster that was checked. */
  readonly subject: string
  readonly aspect: string
  readonly count: number
  /** The differences, empty if the check passed. */
  readonly differences: readonly string[]
}

export function valueFinding(subject: string, aspect: string, expected: unknown, found: unknown): Finding {
  const [wanted, got] = [JSON.stringify(expected), JSON.stringify(found)]
  const differences = wanted === got ? [] : [`${got} and should be ${wanted}`]
  return { subject, aspect, count: 1, differences }
}

/** Compares records by offset and reports missing, unexpected and changed ones. */
export function recordFinding(
  subject: string,
  aspect: string,
  expected: readonly PlainRecord[],
  found: readonly PlainRecord[],
): Finding {
  const differences: string[] = []
  const wanted = new Map(expected.map((record) => [record.offset, lineOf(record)]))
  let previous = -1
  for (const record of found) {
    const line = lineOf(record)
    const should = wanted.get(record.offset)
    wanted.delete(record.offset)
    if (record.offset <= previous) differences.push(`offset ${record.offset} comes after ${previous}`)
    previous = record.offset
    if (should === undefined) differences.push(`${line} should not be there`)
    else if (should !== line) differences.push(`${line} should be ${should}`)
  }
  for (const line of wanted.values()) differences.push(`${line} is missing`)
  return { subject, aspect, count: expected.length, differences }
}

/** Returns the latest record of each key, because compaction may remove earlier ones at any time. */
export function newestByKey(records: readonly PlainRecord[]): PlainRecord[] {
  const newest = new Map<string | null, PlainRecord>()
  for (const record of records) newest.set(record.key, record)
  return [...newest.values()].sort((a, b) => a.offset - b.offset)
}
