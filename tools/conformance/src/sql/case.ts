import { readdirSync, readFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { isJsonObject, type Json, JsonNumber, parseJson, stringifyJson } from '@ottla/java-compat/json'

/** A record that goes into a case or must come out. Its key and value keep the digits of their numbers. */
export interface CaseRecord {
  readonly topic: string
  readonly key?: Json
  readonly value?: Json
  readonly timestamp?: number
  readonly window?: { readonly start: number; readonly end: number; readonly type: string }
  /** Pairs of a name and a value in base64. */
  readonly headers?: readonly (readonly [string, string | null])[]
}

export interface CaseSchema {
  readonly schemaType: string
  readonly schema: Json
  readonly id?: number
  readonly references?: readonly (CaseSchema & { readonly name: string })[]
}

export interface CaseTopic {
  readonly name: string
  readonly partitions?: number
  readonly replicas?: number
  readonly key?: CaseSchema
  readonly value?: CaseSchema
}

export interface ExpectedSource {
  readonly name: string
  readonly type: string
  readonly schema?: string
  readonly keyFormat?: { readonly format?: string; readonly windowType?: string; readonly windowSize?: number }
  readonly valueFormat?: string
  readonly keyFeatures?: readonly string[]
  readonly valueFeatures?: readonly string[]
  readonly isSource?: boolean
}

export interface ExpectedTopic {
  readonly name: string
  readonly keyFormat?: string
  readonly valueFormat?: string
  readonly keySchema?: Json
  readonly valueSchema?: Json
}

export interface ExpectedError {
  /** A part of ksqlDB's message. */
  readonly message?: string
  readonly at?: 'parse' | 'statement' | 'processing'
  readonly status?: number
  readonly namesStatement?: boolean
}

/** One of ksqlDB's test cases. The kind `query` runs without a broker, and the kind `rest` against a server. */
export interface SqlCase {
  readonly name: string
  readonly kind: 'query' | 'rest'
  readonly area: string
  readonly needs?: readonly string[]
  readonly properties?: Readonly<Record<string, string | number | boolean>>
  readonly topics?: readonly CaseTopic[]
  readonly statements: readonly string[]
  readonly inputs?: readonly CaseRecord[]
  readonly outputs?: readonly CaseRecord[]
  readonly error?: ExpectedError
  readonly sources?: readonly ExpectedSource[]
  readonly topicsAfter?: readonly ExpectedTopic[]
  readonly responses?: readonly Json[]
  readonly inputsAfterQueryStarts?: boolean
  readonly alsoAsProtobuf?: boolean
}

/** A case that has not been parsed exactly yet, with the fields by which it is selected. */
export interface CaseLine extends Pick<SqlCase, 'name' | 'kind' | 'area'> {
  readonly file: string
  readonly line: string
}

/** `other-cause` means that both rejected the statement, but not for the same reason. */
export type Outcome = 'agrees' | 'intended' | 'other-cause' | 'differs' | 'crashed'

export interface CaseResult {
  readonly outcome: Outcome
  readonly detail?: string
}

export function readCaseLines(folder: string): CaseLine[] {
  const names = readdirSync(folder).sort()
  if (names.includes('cases')) return readCaseLines(join(folder, 'cases'))
  return names
    .filter((name) => name.endsWith('.jsonl'))
    .flatMap((fileName) =>
      readFileSync(join(folder, fileName), 'utf8')
        .split('\n')
        .filter((line) => line.trim() !== '')
        .map((line) => {
          const { name, kind, area } = JSON.parse(line) as SqlCase
          return { file: basename(fileName, '.jsonl'), name, kind, area, line }
        }),
    )
}

/** The paths of the fields that stay exact JSON trees. */
const EXACT = /^\.(?:(?:inputs|outputs)\.(?:key|value)|topics\..*schema|topicsAfter\.\w+Schema|responses)$/

export function parseCase(line: string): SqlCase {
  const toPlain = (json: Json, path: string): unknown => {
    if (EXACT.test(path)) return json
    if (json instanceof JsonNumber) return Number(json.text)
    if (Array.isArray(json)) return json.map((item) => toPlain(item, path))
    if (!isJsonObject(json)) return json
    return Object.fromEntries([...json].map(([name, item]) => [name, toPlain(item, `${path}.${name}`)]))
  }
  return toPlain(parseJson(line), '') as SqlCase
}

/** Writes JSON with the digits of its numbers unchanged. */
export function formatJson(json: Json): string {
  return stringifyJson(json, ({ text }) => text)
}

/** Properties that only ksqlDB's own test runner or its old releases understand. */
const IGNORED_PROPERTIES = [
  'ksql.functions.substring.legacy.args',
  'ksql.windowed.session.key.legacy',
  'ksql.sink.partitions',
  'ksql.sink.replicas',
  'use.exact.numeric.comparison',
  'ksql.streams.__emit.interval.ms.kstreams.windowed.aggregation__',
]

/** Returns the settings with which the statements of a case run. */
export function settingsOf({ properties = {} }: SqlCase): Record<string, string> {
  const entries = Object.entries(properties).filter(([name]) => !IGNORED_PROPERTIES.includes(name))
  return Object.fromEntries(
    entries.map(([name, value]) => [name.startsWith('ksql.') ? name : `ksql.streams.${name}`, String(value)]),
  )
}
