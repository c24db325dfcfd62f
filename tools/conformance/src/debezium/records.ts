/** The format of Debezium's recorded scenarios, and the comparison of their records with Ottla's. */

export interface Scenario {
  readonly name: string
  readonly config: Readonly<Record<string, string>>
  /** SQL that runs before the connector is created. */
  readonly setup: readonly string[]
  /** Groups of SQL statements. The connector catches up after each group. */
  readonly steps: readonly (readonly string[])[]
  readonly schemas: readonly string[]
  readonly records: readonly RecordedRecord[]
}

interface RecordedRecord {
  readonly topic: string
  readonly key: RecordedPart
  readonly value: RecordedPart
  readonly headers: readonly Header[]
}

/** An index into the scenario's schemas, and the payload as JSON. */
type RecordedPart = readonly [schema: number, payload: string] | null
type Header = readonly [name: string, value: string | null]

export interface TextRecord {
  readonly topic: string
  readonly key: string | null
  readonly value: string | null
  readonly headers: readonly Header[]
}

export interface Comparison {
  /** The number of byte-identical records. */
  readonly equalCount: number
  /**
   * The number of records whose key and value payloads are equal, apart from `source`. Schemas and headers may differ.
   */
  readonly equalRowCount: number
  readonly differences: readonly string[]
}

/** The table that gets a row after each group of statements, to show that the connector has caught up. */
export const MARKER_TABLE = 'zz_mark'

export function recordedRecords({ schemas, records }: Scenario): TextRecord[] {
  const toJson = (part: RecordedPart) => part && `{"schema":${schemas[part[0]]},"payload":${part[1]}}`
  return records.map((record) => ({ ...record, key: toJson(record.key), value: toJson(record.value) }))
}

/** Compares the records of each topic in order, byte for byte apart from the values that change from run to run. */
export function compareRecords(ours: readonly TextRecord[], recorded: readonly TextRecord[]): Comparison {
  const differences: string[] = []
  let equalCount = 0
  let equalRowCount = 0
  for (const topic of new Set([...recorded, ...ours].map((record) => record.topic))) {
    const [actual, expected] = [comparable(ours, topic), comparable(recorded, topic)]
    for (let index = 0; index < Math.max(actual.length, expected.length); index++) {
      const [one, other] = [actual[index], expected[index]]
      if (one?.row === other?.row) equalRowCount++
      if (one?.whole === other?.whole) equalCount++
      else differences.push(`${topic}, record ${index}: ${describeDifference(one?.whole, other?.whole)}`)
    }
  }
  return { equalCount, equalRowCount, differences }
}

function comparable(records: readonly TextRecord[], topic: string): { whole: string; row: string }[] {
  if (topic.endsWith(`.${MARKER_TABLE}`)) return []
  let selected = records.filter((record) => record.topic === topic)
  if (topic.startsWith('__debezium-heartbeat.')) selected = selected.slice(0, 1)
  if (topic.endsWith('.transaction')) selected = withoutMarkerTransactions(selected)
  return selected.map(({ key, value, headers }) => {
    const maskedHeaders = headers.map(([name, text]) => [name, name.endsWith('lsn') ? '<varies>' : text])
    return {
      whole: `key ${mask(key)} value ${mask(value)} headers ${JSON.stringify(maskedHeaders)}`,
      row: `key ${payloadOf(key)} value ${payloadOf(value)}`,
    }
  })
}

/** Each transaction is a BEGIN record followed by an END record, and only the END record names the tables. */
function withoutMarkerTransactions(records: readonly TextRecord[]): TextRecord[] {
  const isMarker = (index: number) => records[index]?.value?.includes(MARKER_TABLE) === true
  return records.filter((_record, index) => !isMarker(index) && !isMarker(index + 1))
}

function payloadOf(json: string | null): string | undefined {
  return mask(json?.slice(json.indexOf('},"payload":')) ?? null)?.replace(/"source":\{[^}]*\}/, '')
}

function mask(json: string | null): string | undefined {
  return json
    ?.replace(/"(ts_[mun]s|txId|lsn|__lsn|__at)":\d+/g, '"$1":<varies>')
    .replace(/"sequence":"(?:[^"\\]|\\.)*"/g, '"sequence":<varies>')
    .replace(/(?<="source":\{"version":)"[^"]*"/, '<varies>')
    .replace(/"id":"\d+:\d+"/g, '"id":<varies>')
}

function describeDifference(actual: string | undefined, expected: string | undefined): string {
  if (actual === undefined) return 'missing'
  if (expected === undefined) return 'not in the recording'
  let at = 0
  while (actual[at] === expected[at]) at++
  const around = (text: string) => text.slice(Math.max(0, at - 60), at + 80)
  return `\n    ours     ${around(actual)}\n    recorded ${around(expected)}`
}
