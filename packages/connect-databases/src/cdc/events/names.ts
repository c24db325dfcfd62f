/** Debezium's rules for the names of topics, schemas and fields. */
import { JavaPattern } from '@ottla/java-compat/regex'
import type { CommonSettings } from './capture-settings.ts'
import type { TableId } from './table-selection.ts'

export type AdjustmentMode = 'none' | 'avro' | 'avro_unicode'

export const TOPIC_LENGTH_MAX = 249

export interface TableTopic {
  readonly topic: string
  /** The field that tells the keys of tables apart when a Regex strategy sends them to one topic. */
  readonly keyField: { readonly name: string; readonly value: string } | undefined
}

/**
 * Names a table's topic. The Schema strategies include only a schema in the name, and the Default strategies only a
 * database, so the result depends on which of the two `table.schema` is.
 */
export function nameTopic(settings: CommonSettings, table: TableId, namespace: 'schema' | 'database'): TableTopic {
  const strategy = settings['topic.naming.strategy'].replace('io.debezium.schema.', '')
  const hasNamespace = strategy === '' || strategy.startsWith('Schema') === (namespace === 'schema')
  const original = [settings['topic.prefix'], ...(hasNamespace ? [table.schema] : []), table.name].join(
    settings['topic.delimiter'],
  )
  const valid = strategy.includes('Unicode')
    ? original.replace(/[^A-Za-z0-9.-]/g, escapeUnicode)
    : original.replace(/[^\w.-]/g, '_')
  const topic = valid.slice(0, TOPIC_LENGTH_MAX)
  if (!strategy.includes('Regex')) return { topic, keyField: undefined }
  const value = replaceWhole(original, settings['topic.key.field.regex'], settings['topic.key.field.replacement'])
  return {
    topic: replaceWhole(topic, settings['topic.regex'], settings['topic.replacement']) || topic,
    keyField: settings['topic.key.enforce.uniqueness'] ? { name: settings['topic.key.field.name'], value } : undefined,
  }
}

/** Applies a replacement if the pattern matches the whole string. Otherwise returns the string unchanged. */
export function replaceWhole(text: string, regex: string, replacement: string): string {
  const pattern = new JavaPattern(regex)
  return regex !== '' && pattern.matches(text) ? pattern.replaceFirst(text, replacement) : text
}

export function adjustSchemaName(name: string, mode: AdjustmentMode): string {
  if (mode === 'avro') return name.replace(/^\d/, '_$&').replace(/^\.|[^\w.]/g, '_')
  return mode === 'none' ? name : name.replace(/^[\d.]|[^A-Za-z0-9.]/g, escapeUnicode)
}

export function adjustFieldName(name: string, mode: AdjustmentMode): string {
  if (mode === 'avro') return name.replace(/^\d/, '_$&').replace(/\W/g, '_')
  return mode === 'none' ? name : name.replace(/^\d|[^A-Za-z0-9]/g, escapeUnicode)
}

/** Debezium pads only codes below 0x100, so a code can have three digits. */
function escapeUnicode(character: string): string {
  const hex = character.charCodeAt(0).toString(16)
  return `_u${hex.length <= 2 ? '00' : ''}${hex}`
}
