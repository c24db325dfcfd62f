import type { FormatCase } from './cases.ts'
import { type Difference, findDifferences, type Step } from './difference.ts'

/** A difference that Connect's data model or a documented behaviour causes. `docs/connect/values.md` and `limits.md` list them. */
interface Rule {
  readonly text: string
  readonly format: FormatCase['format']
  readonly step: Step
  explains(difference: Difference, one: FormatCase): boolean
}

const failsWith =
  (message: RegExp) =>
  ({ error }: Difference) =>
    message.test(error?.message ?? '')

const rules: readonly Rule[] = [
  {
    text: "Connect's Time cannot hold a time-millis outside a day",
    format: 'avro',
    step: 'read',
    explains: failsWith(/is not a valid time of day/),
  },
  {
    text: "Connect's int8 and int16 cannot hold an int that exceeds its connect.type",
    format: 'avro',
    step: 'read',
    explains: failsWith(/is out of range for "connect.type"/),
  },
  {
    text: 'Connect has no fixed type, so a derived schema names that branch of a union "bytes"',
    format: 'avro',
    step: 'copy',
    explains: (difference, { schema }) => schema!.includes('"fixed"') && isRenamedToBytes(difference),
  },
  {
    text: 'a struct cannot hold unknown fields, extensions, or unknown numbers of a closed enum',
    format: 'protobuf',
    step: 'rewrite',
    explains: ({ path, actual }) => path.at(-1) === '$unknown' && actual === undefined,
  },
  {
    text: "Connect's Timestamp and Time have only milliseconds",
    format: 'protobuf',
    step: 'rewrite',
    explains: ({ path, parents, expected, actual }) =>
      path.at(-1) === 'nanos' &&
      /^google\.(protobuf\.Timestamp|type\.TimeOfDay)$/.test(String(parents?.expected.$typeName)) &&
      actual === Math.floor(Number(expected) / 1e6) * 1e6,
  },
  {
    text: "Connect's Date and Time cannot hold a partial or impossible google.type.Date or TimeOfDay",
    format: 'protobuf',
    step: 'read',
    explains: failsWith(/is not a valid date\.|is not a valid time of day/),
  },
  {
    text: 'a struct does not distinguish a missing property from null',
    format: 'json-schema',
    step: 'rewrite',
    explains: ({ expected, actual }) => expected === undefined && actual === null,
  },
  {
    text: 'the converter does not validate values (json.fail.invalid.schema is false)',
    format: 'json-schema',
    step: 'reject',
    explains: (_difference, { valid }) => valid === false,
  },
]

/** Returns the text of the rule that explains a difference. */
export function findRule(one: FormatCase, difference: Difference): string | undefined {
  const applicable = rules.filter(({ format, step }) => format === one.format && step === difference.step)
  return applicable.find(({ explains }) => explains(difference, one))?.text
}

/** Whether a property is one of two that differ only in that the second is named `bytes`. */
function isRenamedToBytes({ path, parents }: Difference): boolean {
  if (parents === undefined) return false
  const { expected, actual } = parents
  const lost = Object.keys(expected).filter((name) => !Object.hasOwn(actual, name))
  if (lost.length !== 1 || Object.hasOwn(expected, 'bytes') || ![lost[0], 'bytes'].includes(path.at(-1))) return false
  return findDifferences(expected[lost[0]!], actual.bytes).length === 0
}
