import type { SettingTable } from '@ottla/platform/config'
import { remoteStorageTables } from '@ottla/tiered-storage'

const titles: Readonly<Record<keyof typeof remoteStorageTables, string>> = {
  readSettings: 'Caches and rates',
  aivenSettings: "Aiven's layout, the default",
  localSettings: 'The layout of LocalTieredStorage',
  directorySettings: 'A directory',
  s3Settings: 'S3',
  azureSettings: 'Azure Blob Storage',
}

/** Renders the reference of the `rsm.config.*` settings. */
export function remoteStoragePage(): string {
  const sections = Object.entries(titles).map(
    ([name, title]) => `## ${title}\n\n${renderTable(remoteStorageTables[name as keyof typeof titles])}`,
  )
  return `<!-- Generated from packages/tiered-storage/src/settings/tables.ts by "pnpm generate". Do not edit. -->

# Settings of remote storage

These are the broker's settings for the store of [tiered storage](../broker/tiered-storage.md). Each name has the prefix \`rsm.config.\`, and
a change needs a restart. The names are those of Aiven's plug-in and of Kafka, but some defaults differ. A setting that is unknown, or that
belongs to another kind of store, stops the start. The broker logs the settings that have no effect.

${sections.join('\n')}`
}

function renderTable(table: SettingTable): string {
  const rows = Object.entries(table).map(([name, { text, support, type }]) => {
    const fallback = type.defaultText ? `\`${type.defaultText}\`` : ''
    return `| \`${name}\` | ${support === 'no-effect' ? '*No effect.* ' : ''}${text} | ${fallback} |\n`
  })
  return `| Setting | Meaning | Default |\n|---|---|---|\n${rows.join('')}`
}
