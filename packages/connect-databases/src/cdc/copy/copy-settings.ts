import type { Properties } from '@ottla/connect'
import { z } from 'zod'
import { choice, list } from '../../sql/settings.ts'

export const copySettings = {
  'copy.exact': z
    .boolean()
    .default(false)
    .describe(
      'Whether to read a table again for its copies whenever the log cannot say what has happened to it. Only Ottla has this setting.',
    ),
  'copy.alter.mode': choice(['never', 'without_defaults', 'always'], 'never').describe(
    "With copy.exact, when to pass on added, renamed and dropped columns without reading the table. With always, that includes constant defaults and MySQL's cascading deletes. Debezium's JDBC sink with schema.evolution=replace supports always, and the Iceberg sink without_defaults. Other consumers, and sinks of release 0.5, need never.",
  ),
  'copy.column.types': z
    .boolean()
    .default(false)
    .describe(
      "With copy.exact, whether a target of the same kind of database gets the columns' own types, such as jsonb.",
    ),
  'copy.record.format': choice(['events', 'compact'], 'events').describe(
    'With copy.exact, whether each change is a record, or a record has many rows of a table. The compact form is several times faster, but only the sinks of release 0.7 and later read it, and without transforms.',
  ),
  'copy.sink.connectors': list().describe(
    'With copy.exact, the sinks of this Connect cluster for which a table is read again if they lose its records or its copy.',
  ),
  'copy.refresh.interval.ms': z
    .int32()
    .min(0)
    .default(60_000)
    .describe(
      'With copy.exact, the least time between two reads of a table whose changes are not in the log, such as one without a key.',
    ),
}

/** The settings that choose other rows or keys than a table's own, or that read tables in another way. */
const CONFLICTING = [
  'message.key.columns',
  'snapshot.select.statement.overrides',
  'snapshot.include.collection.list',
  'signal.data.collection',
  'signal.enabled.channels',
  'topic.regex',
]

const REQUIRED: Readonly<Record<string, readonly [fallback: string, ...accepted: string[]]>> = {
  'skipped.operations': ['t', 'none'],
  'snapshot.mode': ['initial', 'initial', 'when_needed'],
  'event.processing.failure.handling.mode': ['fail', 'fail'],
}

/** Checks the settings of a connector that has `copy.exact=true`. */
export function copyProblems(properties: Properties): Record<string, string> {
  const problems: Record<string, string> = {}
  for (const name of CONFLICTING)
    if (properties[name]?.trim()) problems[name] = `${name} cannot be used with copy.exact`
  for (const [name, [fallback, ...accepted]] of Object.entries(REQUIRED))
    if (!accepted.includes(properties[name]?.trim().toLowerCase() ?? fallback))
      problems[name] = `copy.exact needs ${name}=${accepted.join(' or ')}`
  return problems
}
