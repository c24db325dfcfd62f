/** The right records for each PostgreSQL scenario in which Debezium has a fault. */
import type { Correction, TextRecord } from './records.ts'

type Edit = readonly [wrong: string | RegExp, right: string]

export function replace(...edits: readonly Edit[]): Correction {
  const apply = (json: string | null) =>
    json && edits.reduce((text, [wrong, right]) => text.replaceAll(wrong, right), json)
  return (records) => records.map((record) => ({ ...record, value: apply(record.value) }))
}

const isSnapshot = ({ value }: TextRecord) => value?.includes('"op":"r"') === true
const nonAsciiName = replace(['grￃﾶￃﾟe', 'größe'])

export const postgresCorrections: Readonly<Record<string, Correction>> = {
  names: nonAsciiName,
  naming_strategy: nonAsciiName,
  far_times: replace([':-703383}', ':-735160}'], [':-63517960800000000}', ':-63517788000000000}']),
  times: replace(
    [':-14825808000000000}', ':-14826672000000000}'],
    ['1500-03-11T', '1500-03-01T'],
    ['0000-12-30T', '0001-01-01T'],
  ),
  infinity: replace(
    [/:(-622191234|-2147472692)\}/g, ':2147483647}'],
    [/:(-625821272|-2147472691)\}/g, ':-2147483648}'],
  ),
  matrix: replace(['[null,null]', '[1,2,3,4]']),
  truncate_bytes: replace([/"j":"\{[^}]*\}"/g, '"j":""']),
  texts: replace([/"v":null(?=.*"table":"t_name")/g, '"v":"n"'], [/"v":null(?=.*"table":"t_varbit1")/g, '"v":true']),
  // A row's key has the same bytes in the snapshot as in the log.
  exclude_key: (records) => {
    const logged = records.find((record) => !isSnapshot(record))!.key!
    return records.map((record, index) =>
      isSnapshot(record) ? { ...record, key: logged.replace(/\d+\}\}$/, `${index + 1}}}`) } : record,
    )
  },
  unique_keys: (records) =>
    records.map((record) =>
      /\.[cd]$/.test(record.topic)
        ? { ...record, key: record.key!.replace(/,\{[^{}]*"field":"y"\}|,"y":\d+/g, '') }
        : record,
    ),
  inherits: (records) => {
    const isChildRow = (record: TextRecord) => record.topic.endsWith('.parent') && record.key!.endsWith('{"id":2}}')
    const lastRow: Edit = [/"first_in_data_collection"(?=.*"table":"parent")/g, '"last"']
    return replace(lastRow)(records.filter((record) => !isChildRow(record)))
  },
  partitions: (records) => records.filter(({ topic }) => !topic.endsWith('.t')),
  // The changes of the partitions follow, in the topic of the partitioned table.
  partitions_parent_only: (records) => {
    const template = records[0]!
    const change = (id: number, day: number, v: string | null): TextRecord[] => {
      const row = JSON.stringify({ id, day, v })
      const key = template.key!.replace(/\{"id":1.*\}$/, `${JSON.stringify({ id, day })}}`)
      const value = template
        .value!.replace(
          /"before":null,"after":\{.*?\}/,
          v === null ? `"before":${row},"after":null` : `"before":null,"after":${row}`,
        )
        .replace('"snapshot":"first"', '"snapshot":null')
        .replace('"op":"r"', v === null ? '"op":"d"' : '"op":"c"')
      return [value, ...(v === null ? [null] : [])].map((one) => ({ ...template, key, value: one }))
    }
    return [
      ...records,
      ...change(3, 19875, 'c'),
      ...change(1, 19478, null),
      ...change(1, 19905, 'a'),
      ...change(2, 19844, null),
    ]
  },
  arrays: replace(['"c18":null', '"c18":[36000500000]']),
  zeros_string: replace(['"c2":"1.0"', '"c2":"1.00"']),
  reroute_more: replace(
    ['{"id":1,"n":5},"source"', '{"id":1,"n":null},"source"'],
    ['{"id":1,"n":5},"after"', '{"id":1,"n":null},"after"'],
    ['{"id":2,"n":5}', '{"id":2,"n":null}'],
  ),
  unwrap_fields: replace(['"qty":5', '"qty":null']),
  // The unchanged array is read again, so it is the same as in the snapshot.
  reselect_arrays: (records) => {
    const uuids = /\["[\da-f]{8}-[^\]]*\]/g
    return replace([uuids, records[0]!.value!.match(uuids)![0]])(records)
  },
  toast_modes: replace(['"b":null', '"b":["gone"]']),
}

/** Removes what Debezium 3 has added to every event, because the connector writes the envelope of Debezium 2.7. */
export const withoutAdditionsOfDebezium3: Correction = (records) =>
  replace(
    [/,\{"type":"string","optional":true,"field":"origin"\},\{[^}]*"origin_lsn"\}/g, ''],
    [/,"(iodebezium)?origin":null,"(iodebezium)?origin_?lsn":null/g, ''],
    ['postgresql.Source","version":1', 'postgresql.Source"'],
    ['true,first,first_in_data_collection,last_in_data_collection,', 'true,'],
  )(records).map((record) => ({
    ...record,
    headers: record.headers.filter(([name]) => !name.startsWith('__debezium.context.')),
  }))
