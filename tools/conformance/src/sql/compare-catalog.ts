import { isDeepStrictEqual } from 'node:util'
import type { RegistryClient } from '@ottla/serdes'
import { type Catalog, type Format, formatType, parseStatement, type Source, type SqlType } from '@ottla/sql'
import { type ExpectedSource, formatJson, type SqlCase } from './case.ts'

type Check = readonly [subject: string, expected: unknown, actual: unknown]

/** Returns the first difference from the streams, tables and schemas that a case expects, if there is one. */
export async function compareCatalog(
  { sources = [], topicsAfter = [] }: SqlCase,
  catalog: Catalog,
  registry: RegistryClient,
): Promise<string | undefined> {
  const checks = sources.flatMap((expected) => listChecks(expected, catalog.sources.get(expected.name)))
  for (const topic of topicsAfter) {
    const source = [...catalog.sources.values()].find((one) => one.topic === topic.name)
    for (const part of ['key', 'value'] as const) {
      const format = source?.[`${part}Format`].name
      checks.push([`the ${part} format of the topic ${topic.name}`, topic[`${part}Format`], format])
      const expected = topic[`${part}Schema`]
      if (expected === undefined) continue
      const { schema } = await registry.latest(`${topic.name}-${part}`)
      const subject = `the schema of ${topic.name}-${part}`
      checks.push(
        format === 'PROTOBUF'
          ? [subject, expected, schema]
          : [subject, JSON.parse(formatJson(expected)), JSON.parse(schema)],
      )
    }
  }
  const failed = checks.find(([, expected, actual]) => expected !== undefined && !isDeepStrictEqual(expected, actual))
  return failed && `${failed[0]}\nexpected ${JSON.stringify(failed[1])}\nactual   ${JSON.stringify(failed[2])}`
}

function listChecks(expected: ExpectedSource, source: Source | undefined): Check[] {
  const { name, keyFormat } = expected
  if (source === undefined) return [[`the source ${name}`, expected.type, 'missing']]
  const columns = source.columns.map((column) => describeColumn(column, column.role))
  const window = (type: string | undefined, sizeMs: number | undefined) => `${type ?? 'none'} ${sizeMs ?? ''}`
  return [
    [`the type of ${name}`, expected.type.toUpperCase(), source.type],
    [`the columns of ${name}`, expected.schema && parseColumns(expected.schema), columns.join(', ')],
    [`the key format of ${name}`, keyFormat?.format, source.keyFormat.name],
    [
      `the window of ${name}`,
      keyFormat && window(keyFormat.windowType, keyFormat.windowSize),
      window(source.window?.type, source.window?.sizeMs),
    ],
    [`the value format of ${name}`, expected.valueFormat, source.valueFormat.name],
    [`the key features of ${name}`, expected.keyFeatures, listFeatures(source.keyFormat)],
    [`the value features of ${name}`, expected.valueFeatures, listFeatures(source.valueFormat)],
    [`whether ${name} is read-only`, expected.isSource, source.isReadOnly],
  ]
}

function parseColumns(list: string): string {
  const statement = parseStatement({ text: `CREATE STREAM s (${list});`, position: { line: 1, column: 1 } })
  const columns = statement.kind === 'createSource' ? statement.columns : []
  return columns
    .map((column) =>
      describeColumn(
        column,
        column.constraint === undefined ? 'value' : column.constraint.endsWith('KEY') ? 'key' : 'header',
      ),
    )
    .join(', ')
}

function describeColumn({ name, type }: { name: string; type: SqlType }, role: string): string {
  return `${name} ${formatType(type)}${role === 'value' ? '' : ` (${role})`}`
}

function listFeatures({ name, isWrapped }: Format): string[] {
  if (isWrapped === undefined || name === 'KAFKA' || name === 'DELIMITED') return []
  return [isWrapped ? 'WRAP_SINGLES' : 'UNWRAP_SINGLES']
}
