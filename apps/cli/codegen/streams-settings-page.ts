import { streamsSettings } from '@ottla/streams'
import { settingsTable } from './sql-settings-page.ts'

/** Renders the reference page for the settings of a Streams application. */
export function streamsSettingsPage(): string {
  const parts = [
    '<!-- Generated from packages/streams/src/app/setting-table.ts; do not edit. -->',
    '# Streams settings',
    '`new KafkaStreams(topology, options)` takes each setting under this name or in camelCase, such as `numStandbyReplicas`. [Running a Streams application](../streams/running.md#settings) has the options that are objects or functions.',
    settingsTable(streamsSettings),
  ]
  return `${parts.join('\n\n')}\n`
}
