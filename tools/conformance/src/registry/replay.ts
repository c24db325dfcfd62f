import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import { findIncompatibilities, JsonSchema, ProtobufSchema, parseAvro } from '@ottla/serdes/schemas'

/** Two versions of a schema, with the differences that another registry reported. */
interface Change {
  readonly description: string
  readonly original_schema: unknown
  readonly update_schema: unknown
  readonly original_dependencies?: readonly Dependency[]
  readonly update_dependencies?: readonly Dependency[]
  /** The kind and path of each difference, in order. */
  readonly changes: readonly string[]
  readonly compatible: boolean
  /** The result under the LENIENT policy, if it differs. */
  readonly compatible_lenient?: boolean
}

interface Dependency {
  readonly name: string
  readonly dependency: string
}

interface AvroPair {
  readonly reader: unknown
  readonly writer: unknown
  readonly result: 'compatible' | 'incompatible'
}

/**
 * Compares Ottla's compatibility results with another registry's recorded ones, and returns whether all agree.
 * `json-schema*.jsonl` and `protobuf*.jsonl` have one change per line, and `avro*.json` has an array of pairs.
 */
export function replayRecorded(folder: string, tell: (line: string) => void): boolean {
  let [count, failed] = [0, 0]
  for (const name of readdirSync(folder).sort()) {
    const judge = judges.find(({ file }) => file.test(name))
    if (judge === undefined) continue
    const text = readFileSync(join(folder, name), 'utf8')
    const cases = (
      name.endsWith('.jsonl')
        ? text
            .trim()
            .split('\n')
            .map((line) => JSON.parse(line))
        : JSON.parse(text)
    ) as never[]
    const differing = cases.flatMap((one) => judge.problem(one) ?? [])
    const problems = differing.filter((problem) => !problem.startsWith(INTENDED))
    for (const problem of problems) tell(`FAIL  ${problem}`)
    tell(`${cases.length - differing.length} of ${cases.length} agree in ${name}`)
    count += cases.length
    failed += problems.length
  }
  if (count === 0) tell(`${folder} has no recorded verdicts: json-schema*.jsonl, protobuf*.jsonl or avro*.json`)
  return count > 0 && failed === 0
}

/** The recorded registry accepts a newly required name that `properties` lacks, although old data then becomes invalid. */
const INTENDED = 'Detect required array to be changed:'

const judges: readonly { readonly file: RegExp; problem(recorded: never): string | undefined }[] = [
  { file: /^json-schema.*\.jsonl$/, problem: (change: Change) => changeProblem(change, parseJsonSchema) },
  { file: /^protobuf.*\.jsonl$/, problem: (change: Change) => changeProblem(change, parseProtobuf) },
  { file: /^avro.*\.json$/, problem: avroProblem },
]

type Parse = (schema: unknown, dependencies: readonly Dependency[]) => JsonSchema | ProtobufSchema

const parseJsonSchema: Parse = (schema) => JsonSchema.parse(JSON.stringify(schema))
const parseProtobuf: Parse = (schema, dependencies) =>
  ProtobufSchema.parse(
    String(schema),
    dependencies.map(({ name, dependency }) => ({ name, subject: name, version: 1, text: dependency })),
  )

function changeProblem(change: Change, parse: Parse): string | undefined {
  const original = parse(change.original_schema, change.original_dependencies ?? [])
  const update = parse(change.update_schema, change.update_dependencies ?? [])
  const found = update.differencesFrom(original as never).map(({ kind, path }) => `${kind} ${path}`)
  const isCompatible = (policy: 'STRICT' | 'LENIENT') =>
    update.findingsFor(original as never, { newer: 'reader', policy }).length === 0
  const verdicts = { strict: isCompatible('STRICT'), lenient: isCompatible('LENIENT') }
  const { changes, compatible, compatible_lenient: lenient = compatible } = change
  const expected = { changes, strict: compatible, lenient }
  const ours = { changes: found, ...verdicts }
  if (isDeepStrictEqual(ours, expected)) return undefined
  return `${change.description}: ${JSON.stringify(ours)}, not ${JSON.stringify(expected)}`
}

function avroProblem({ reader, writer, result }: AvroPair): string | undefined {
  const [read, written] = [reader, writer].map((schema) => parseAvro(JSON.stringify(schema)))
  const ours = findIncompatibilities(read!, written!).length === 0 ? 'compatible' : 'incompatible'
  return ours === result
    ? undefined
    : `${JSON.stringify(reader)} from ${JSON.stringify(writer)}: ${ours}, not ${result}`
}
