import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { clientDefaults, clientSettings, withoutEffect } from '../src/config/client-settings.ts'
import { formatOptionTypes, formatValue } from '../src/config/option-types.ts'
import { camelCase } from '../src/config/parse-settings.ts'
import { producerDefaults, producerSettings } from '../src/config/producer-settings.ts'
import { securitySettings } from '../src/config/security-settings.ts'
import type { ClientSettingTable } from '../src/config/setting.ts'
import { consumerDefaults, consumerSettings } from '../src/consumer/consumer-settings.ts'
import { shareConsumerDefaults, shareConsumerSettings } from '../src/share/share-settings.ts'

/** Writes the reference page and the option types, or with `--check` reports whether they are current. Returns the exit code. */
export function main(root: string, args: readonly string[]): number {
  const files = { 'docs/reference/client-config.md': page(), 'packages/client/src/generated/options.ts': optionTypes() }
  for (const [path, content] of Object.entries(files)) {
    const file = join(root, path)
    if (existsSync(file) && readFileSync(file, 'utf8') === content) continue
    if (args.includes('--check')) {
      console.log(`${path} is not current: run pnpm --filter @ottla/client generate`)
      return 1
    }
    writeFileSync(file, content)
    console.log(`wrote ${path}`)
  }
  return 0
}

function optionTypes(): string {
  return formatOptionTypes('@ottla/client', '../config/parse-settings.ts', [
    {
      name: 'ClientSettingOptions',
      sources: { 'config/client-settings.ts': 'clientSettings', 'config/security-settings.ts': 'securitySettings' },
      settings: { ...clientSettings, ...securitySettings },
      defaults: clientDefaults,
    },
    {
      name: 'ProducerSettingOptions',
      sources: { 'config/producer-settings.ts': 'producerSettings' },
      settings: producerSettings,
      defaults: producerDefaults,
    },
    {
      name: 'ConsumerSettingOptions',
      sources: { 'consumer/consumer-settings.ts': 'consumerSettings' },
      settings: consumerSettings,
      defaults: consumerDefaults,
    },
    {
      name: 'ShareSettingOptions',
      sources: { 'share/share-settings.ts': 'shareConsumerSettings' },
      settings: shareConsumerSettings,
      defaults: shareConsumerDefaults,
    },
  ])
}

function page(): string {
  const ignored = [...withoutEffect].filter((name) => !(name in clientSettings || name in securitySettings))
  return `<!-- generated, do not edit: \`pnpm --filter @ottla/client generate\` writes it -->
# Client settings

\`connect\`, \`client.producer\` and \`client.consumer\` take these as options, in camelCase or under Kafka's
dotted names, so a properties file can be shared with other clients. An editor marks the dotted names as deprecated, only so that it offers them last. Names and defaults are Kafka's. All invalid settings are reported
in one error, which suggests the closest known name for an unknown one.

\`\`\`ts
client.producer({ lingerMs: 20, 'compression.type': 'zstd' })
\`\`\`

## Client

${table(clientSettings)}

## Client: encryption and logins

\`sasl\` is a separate option: \`sasl: { mechanism: 'SCRAM-SHA-512', username, password }\`. See the
[guide](../client/README.md#encryption-and-logins).

${table(securitySettings)}

## Producer

A producer inherits \`request.timeout.ms\` and the two retry backoffs if they are set on its client. It does not inherit the request
timeout if it sets \`delivery.timeout.ms\`.

${table(producerSettings)}

## Consumer

${table(consumerSettings)}

## Share consumer

${table(shareConsumerSettings)}

## Settings without effect

These settings of the Java clients are accepted, so that a properties file can be shared, but have no effect:
${ignored.map((name) => `\`${name}\``).join(', ')}.
`
}

function table(settings: ClientSettingTable): string {
  const rows = Object.entries(settings).map(
    ([name, { text, expected, defaultValue }]) =>
      `| \`${name}\` | \`${camelCase(name)}\` | ${text.replaceAll('|', '\\|')} | ${formatValue(defaultValue)} | ${expected} |`,
  )
  return ['| Name | Option | Description | Default | Valid values |', '|---|---|---|---|---|', ...rows].join('\n')
}
