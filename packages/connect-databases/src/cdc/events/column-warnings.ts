import type { PipelineSettings, SettingWarning } from '@ottla/connect'

/** Validation must respond soon, also if the database is unreachable. */
export const CONNECT_TIMEOUT_SECONDS = 5
/** Describing a table takes at least one query, so validation describes no more than these. */
export const TABLES_MAX = 500
const NAMED_MAX = 10
/** The converters that write a field's default in place of null, unless their settings say otherwise. */
const REPLACES_NULL = /(Json|JsonSchema|Avro|Protobuf)Converter$/

export function listNames(names: readonly string[]): string {
  return (
    names.slice(0, NAMED_MAX).join(', ') + (names.length > NAMED_MAX ? ` and ${names.length - NAMED_MAX} more` : '')
  )
}

export function replacesNulls({ value: { className, properties } }: PipelineSettings): boolean {
  const is = (name: string, value: string) => properties[name]?.trim().toLowerCase() === value
  const keepsNull =
    is('exact.values', 'true') || is('ignore.default.for.nullables', 'true') || is('replace.null.with.default', 'false')
  return REPLACES_NULL.test(className) && !keepsNull
}

/** Warns of the nullable columns with a default, for a converter to which `replacesNulls` applies. */
export function warnOfReplacedNulls(columns: readonly string[], { value }: PipelineSettings): SettingWarning[] {
  if (columns.length === 0) return []
  const setting = value.className.includes('apicurio') ? 'replace.null.with.default=false' : 'exact.values=true'
  const detail = `a null in ${listNames(columns)} becomes the column's default, or a zero such as 1970-01-01`
  const remedy = `Set value.converter, and value.converter.${setting}`
  return [{ setting: 'value.converter', gap: { code: 'VALUE_REPLACED', subject: 'nulls', detail, remedy } }]
}
