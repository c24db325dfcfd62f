import { KAFKA_VERSION } from '../src/kafka-tools/runner/tool-main.ts'
import { toolList } from '../src/kafka-tools/tool-list.ts'

/** Renders `docs/reference/kafka-tools.md`. */
export function toolsPage(): string {
  const tools = [...toolList].map(([name, { note, load }]) => ({
    name,
    note,
    isThere: load !== undefined,
  }))
  const rows = (isThere: boolean) =>
    tools.filter((tool) => tool.isThere === isThere).map(({ name, note }) => `| \`${name}\` | ${note} |`)
  return [
    '<!-- Generated from apps/cli/src/kafka-tools/tool-list.ts by `pnpm generate`. Do not edit. -->',
    '',
    "# Apache Kafka's tools",
    '',
    `Ottla has ${rows(true).length} of the ${tools.length} tools of Apache Kafka ${KAFKA_VERSION}, under the same names and with the same flags.`,
    '[Scripts for Kafka](../migrate/kafka-scripts.md) explains how to install them and where they differ.',
    '',
    '| tool | what is covered |',
    '|---|---|',
    ...rows(true),
    '',
    '## Not available',
    '',
    '| tool | why |',
    '|---|---|',
    ...rows(false),
    '',
  ].join('\n')
}
