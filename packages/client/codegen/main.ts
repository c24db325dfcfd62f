import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { clientSettings, withoutEffect } from '../src/config/client-settings.ts'
import { camelCase } from '../src/config/parse-settings.ts'
import { producerSettings } from '../src/config/producer-settings.ts'
import { securitySettings } from '../src/config/security-settings.ts'
import type { ClientSettingTable } from '../src/config/setting.ts'
import { consumerSettings } from '../src/consumer/consumer-settings.ts'
import { shareConsumerSettings } from '../src/share/share-settings.ts'

const PAGE = 'docs/reference/client-config.md'

/** Writes the reference page, or with `--check` reports whether it is current. Returns the exit code. */
export function main(root: string, args: readonly string[]): number {
  const file = join(root, PAGE)
  const content = page()
  if (existsSync(file) && readFileSync(file, 'utf8') === content) return 0
  if (args.includes('--check')) {
    console.log(`${PAGE} is not current: run pnpm --filter @ottla/client generate`)
    return 1
  }
  writeFileSync(file, content)
  console.log(`wrote ${PAGE}`)
  return 0
}

function page(): string {
  const ignored = [...withoutEffect].filter((name) => !(name in clientSettings || name in securitySettings))
  return `<!-- generated, do not edit: \`pnpm --filter @ottla/client generate\` writes it -->
# Client settings

\`connect\`, \`client.producer\` and \`client.consumer\` take these as options, in camelCase or under Kafka's
dotted names, so a properties file can be shared with other clients. Names and defaults are Kafka's. All invalid settings are reported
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
      `| \`${name}\` | \`${camelCase(name)}\` | ${text.replaceAll('|', '\\|')} | ${shown(defaultValue)} | ${expected} |`,
  )
  return ['| Name | Option | Description | Default | Valid values |', '|---|---|---|---|---|', ...rows].join('\n')
}

/** Formats a default value as it is written in a configuration. Assignors are shown by name. */
function shown(value: unknown): string {
  if (value === undefined || value === '') return ''
  if (Array.isArray(value)) return value.map(shown).join(', ')
  if (typeof value === 'object' && value !== null && 'name' in value) return `\`${String(value.name)}\``
  return `\`${String(value)}\``
}
