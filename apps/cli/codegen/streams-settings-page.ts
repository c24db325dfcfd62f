import { formatOptionTypes } from '@ottla/client/internal/option-types'
import { streamsSettings } from '@ottla/streams'
import { streamsDefaults } from '@ottla/streams/internal/defaults'
import { settingsTable } from './sql-settings-page.ts'

/** Renders the reference page for the settings of a Streams application. */
export function streamsSettingsPage(): string {
  const parts = [
    '<!-- Generated from packages/streams/src/setting-table.ts; do not edit. -->',
    '# Streams settings',
    '`new KafkaStreams(topology, options)` takes each setting under this name or in camelCase, such as `numStandbyReplicas`. [Running a Streams application](../streams/running.md#settings) has the options that are objects or functions.',
    settingsTable(streamsSettings),
  ]
  return `${parts.join('\n\n')}\n`
}

/** Returns the types from which an editor shows the same descriptions. */
export function streamsOptionTypes(): string {
  const sources = { 'setting-table.ts': 'settingTable' }
  return formatOptionTypes('@ottla/cli', '@ottla/client/parts', [
    { name: 'StreamsSettingOptions', sources, settings: streamsSettings, defaults: streamsDefaults },
  ])
}
