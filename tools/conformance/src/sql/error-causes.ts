import type { SqlErrorCode } from '@ottla/sql'
import type { CaseResult, ExpectedError } from './case.ts'

/**
 * Maps fragments of ksqlDB's messages to the codes that name the same cause. The first matching line decides. A line
 * has several codes if ksqlDB uses one message for causes that Ottla tells apart.
 */
const CAUSES: readonly (readonly [RegExp, ...SqlErrorCode[]])[] = [
  [/invalid numeric literal|overflows DOUBLE|not a number:/i, 'invalid-literal'],
  [/syntax error|mismatched input|extraneous input|no viable alternative|unknown statement/i, 'syntax', 'unknown-type'],
  [/LIMIT\b/, 'invalid-limit'],

  [/unknown format/i, 'unknown-format'],
  [
    /Map keys, including|format does not support (type|schema)|only supports (a single field|MAP)/,
    'format-unsupported-schema',
  ],
  [
    /'NONE' format can only|intermediate type|not compatible with Avro|Illegal (initial )?character/,
    'format-unsupported-schema',
  ],
  [/does not exist in the Schema Registry|Schema (with id|for message).*(not|fail)/i, 'schema-not-found'],
  [
    /changed, missing or reordered|incompatible with (an earlier|the current)|Cannot register/,
    'schema-incompatible',
    'schema-mismatch',
  ],
  [/Cannot create topic .* without a schema registry/i, 'no-registry'],
  [/TIMESTAMP column|timestamp_format|timestamp column/i, 'invalid-timestamp-column'],
  [
    /WRAP_SINGLE_VALUE|following configs|Configuration \w+ is invalid|Invalid config|SchemaName|WINDOW_(SIZE|TYPE)/,
    'invalid-property',
  ],
  [
    /_SCHEMA_ID|'(KEY_|VALUE_)?FORMAT' propert|Key format specified|Missing required (property|configuration)/,
    'invalid-property',
  ],
  [/topic .*(does not exist|already exists)|topic with the name|RETENTION_MS/i, 'invalid-topic', 'invalid-property'],

  [/CREATE OR REPLACE is not supported on source/, 'read-only', 'invalid-replace'],
  [/read-only/, 'read-only'],
  [/Cannot upgrade|Upgrades not yet supported/i, 'invalid-replace'],
  [/INSERT INTO can only/, 'wrong-source-type', 'invalid-insert', 'read-only'],
  [/Invalid result type|Incompatible data source type|Please use CREATE (TABLE|STREAM)/, 'wrong-source-type'],
  [/Result schema is|Incompatible schema between/, 'schema-mismatch'],
  [/unknown stream\/table|Source .* does not exist|\w+ does not exist\.|not a valid stream\/table/, 'unknown-source'],
  [
    /HEADER columns|has header columns|columns and values|to match but got|Inserting into column|Value for primary key/,
    'invalid-insert',
  ],
  [/same name already exists|already (exists|registered)/, 'already-exists'],
  [/Cannot drop|following (streams|queries)/, 'in-use'],
  [/reserved column name/i, 'reserved-name'],
  [/Duplicate (field|value|key|column)/i, 'duplicate-name'],
  [
    /'(PRIMARY )?KEY' column|require a PRIMARY KEY|HEADERS?(\(.*\))? column|does not define any columns/,
    'invalid-column',
  ],
  [/Cannot resolve unknown type/, 'unknown-type'],

  [/isn't queryable/, 'not-queryable'],
  [
    /table scan|WHERE clause missing key|Missing WHERE|Multi-column sources must|Bound on (key|')|comparison (must|condition)/,
    'table-scan-disabled',
  ],
  [/Pull queries (don't|do not|are disabled|on streams are disabled|require)/, 'invalid-pull-query'],

  [/missing (in|from) projection|in its projection/, 'key-not-selected'],
  [/key column .*more than once/, 'key-selected-twice'],
  [/no value columns/, 'no-value-columns'],
  [/not part of GROUP BY/, 'not-grouped'],
  [/Table functions? (cannot|can not)|cannot be nested in table/i, 'invalid-table-function'],
  [/aggregat(e|ion) function|requires a GROUP BY/i, 'invalid-aggregate'],
  [/Window bounds column/, 'window-bounds-misplaced'],
  [/EMIT FINAL|WINDOW clause|retention period|windowed aggregation/i, 'invalid-window'],
  [/persistent queries on windowed tables/, 'invalid-window', 'wrong-source-type', 'unsupported'],

  [/is ambiguous/, 'ambiguous-column'],
  [/ambiguous method/, 'ambiguous-call'],
  [/cannot be resolved|Column name .* does not exist|Unknown column/, 'unknown-column'],
  [/Could not find field/, 'unknown-field'],
  [/PARTITION BY|repartition a TABLE/i, 'invalid-partition-by'],

  [/number of partitions/, 'partition-mismatch'],
  [/types don't match/, 'invalid-join-condition', 'type-mismatch'],
  [
    /not supported as part of n-way|repartitioning of windowed|require to join on/,
    'invalid-join',
    'invalid-join-condition',
  ],
  [/Invalid join condition|join comparision|side of the join|join criteria|join expression/, 'invalid-join-condition'],
  [/\bjoin(s|ed)?\b|windowed sources|WITHIN/i, 'invalid-join'],

  [/find any functions|Unknown function/i, 'unknown-function'],
  [/must be a literal constant/, 'constant-required'],
  [/does not accept parameters|lambda/i, 'invalid-arguments'],
  [/Cast of .* not supported/, 'invalid-cast'],
  [
    /NULL type|all NULL|with NULL not supported|and null are not|types null|type of null|constructor cannot be empty/i,
    'untyped-null',
  ],
  [/invalid input syntax/, 'type-mismatch', 'invalid-literal'],
  [
    /Cannot compare|Should evaluate to|arithmetic|operator does not exist|converted to the type|must be VARCHAR/i,
    'type-mismatch',
  ],
  [/Invalid Case expression|Cannot construct|Expected type|mismatching/i, 'type-mismatch'],
]

/** The rejections of features that Ottla adds to ksqlDB's language. */
const ADDED_FEATURES = [
  /joins on multiple conditions/,
  /Pull queries don't support (GROUP BY|HAVING|the following columns)/,
  /Syntax Error.*\b(ORDER BY|DISTINCT|UNION)\b/s,
]

/** The rejections that come from limits of ksqlDB's implementation, which Ottla does not have. */
const LIFTED_LIMITS = [
  /intermediate type that the value format can not handle/,
  /format does not yet support JOIN/,
  /SELECT column 'WINDOW(START|END)' cannot be resolved/,
]

/** Why Ottla rejected a statement. */
export interface Rejection {
  readonly code: SqlErrorCode | undefined
  readonly message: string
}

/** Compares the error that a case expects with Ottla's, which is undefined if the statement was accepted. */
export function compareErrors({ message = '' }: ExpectedError, actual: Rejection | undefined): CaseResult {
  const expectation = `expected ${JSON.stringify(message.slice(0, 200))}`
  const codes = (CAUSES.find(([fragment]) => fragment.test(message))?.slice(1) ?? []) as SqlErrorCode[]
  const isSameCause = actual?.code !== undefined && (message === '' || codes.includes(actual.code))
  if (isSameCause) return { outcome: 'agrees' }
  if (ADDED_FEATURES.some((fragment) => fragment.test(message))) return { outcome: 'intended', detail: expectation }
  if (actual === undefined) {
    const outcome = LIFTED_LIMITS.some((fragment) => fragment.test(message)) ? 'intended' : 'differs'
    return { outcome, detail: `the statement was accepted; ${expectation}` }
  }
  const detail = `${expectation} (${codes.join(' or ') || 'not classified'})\nactual   ${actual.message} (${actual.code})`
  return { outcome: 'other-cause', detail }
}

/** Pairs of a fragment of ksqlDB's message and a fragment of Ottla's, for records that fail a query. */
const FAILURES: readonly (readonly [RegExp, RegExp])[] = [
  [/serializ/i, /serializ|schema/i],
  [/overflow/i, /overflow|too large|does not fit/i],
  [/timestamp/i, /timestamp/i],
]

/** Compares the failure that a case expects while records are processed with Ottla's, if there was one. */
export function compareFailures({ message = '' }: ExpectedError, actual: Error | undefined): CaseResult {
  const expectation = `expected ${JSON.stringify(message.slice(0, 200))}`
  if (actual === undefined) return { outcome: 'differs', detail: `no query failed; ${expectation}` }
  const text = `${actual.message} ${(actual.cause as Error | undefined)?.message ?? ''}`
  if (FAILURES.some(([theirs, ours]) => theirs.test(message) && ours.test(text))) return { outcome: 'agrees' }
  return { outcome: 'other-cause', detail: `${expectation}\nactual   ${text}` }
}
