import { brokerSubjects, clientMetricsDefinition, groupDefinition, topicDefinition } from '@ottla/broker-config'
import type { Setting } from '@ottla/platform/config'
import { GENERATED, table } from './table.ts'

const SUBJECTS: Readonly<Record<keyof typeof brokerSubjects, string>> = {
  node: 'Node',
  sockets: 'Listeners and connections',
  log: 'Logs',
  'log-cleaner': 'Compaction',
  replication: 'Replication',
  balancer: 'Balancer (Ottla only)',
  'cluster-links': 'Cluster links (Ottla only)',
  'topic-policy': 'Topic policies (Ottla only)',
  quorum: 'Controller quorum',
  groups: 'Groups and their offsets',
  'group-kinds': 'Share groups and streams groups',
  transactions: 'Transactions and idempotent producers',
  security: 'TLS',
  authorization: 'Authorization',
  audit: 'Audit log',
  sasl: 'SASL',
  quotas: 'Quotas',
  'remote-storage': 'Remote storage',
  metrics: 'Metrics',
  'schema-registry': 'Schema validation',
  zookeeper: 'ZooKeeper',
}

const INTRODUCTION = `A broker reads its settings from \`server.properties\` and from \`--override name=value\`. The settings have the
names, defaults and limits of Apache Kafka 4.4. Settings that exist only in Kafka 3.9 are accepted too.

- An invalid value prevents the broker from starting. All invalid values are reported together.
- An unknown name is ignored, with a warning that suggests the closest known name.
- *Not yet* means that the setting is validated but not implemented. The broker logs this at startup and after a change.
- *No effect* means that the setting tunes something that Ottla does not have.
- *Rejected* means that some values ask for a protection that Ottla cannot provide yet. Such a value prevents the broker
  from starting, and the error names the setting.
- A long above 2^53 counts as unlimited. DescribeConfigs returns the string as it was written.
- *Update mode* says whether a setting can change while the broker runs: not at all (read-only), for one broker, or also
  for all brokers of the cluster at once.
- With the prefix \`listener.name.NAME.\`, a socket, TLS or SASL setting applies to one listener only.`

/** `docs/reference/config.md`: every setting with its description, default, limits and update mode. */
export function configPage(): string {
  const sections = Object.entries(SUBJECTS).map(([subject, title]) => {
    const settings = brokerSubjects[subject as keyof typeof brokerSubjects]
    return `### ${title}\n\n${brokerTable(Object.entries(settings))}`
  })
  return `${[
    GENERATED,
    '# Settings',
    '',
    INTRODUCTION,
    '',
    '## Brokers',
    '',
    sections.join('\n\n'),
    '',
    '## Topics',
    '',
    'A setting that a topic does not override comes from the broker.',
    '',
    resourceTable(topicDefinition.settings),
    '',
    '## Groups',
    '',
    'A setting that a group does not override comes from the broker.',
    '',
    resourceTable(groupDefinition.settings),
    '',
    '## Client metrics subscriptions',
    '',
    resourceTable(clientMetricsDefinition.settings),
  ].join('\n')}\n`
}

function brokerTable(settings: readonly (readonly [string, Setting])[]): string {
  return table(
    ['name', 'description', 'default', 'valid values', 'change', 'importance'],
    settings.map(([name, setting]) => [
      `\`${name}\``,
      describe(setting),
      defaultOf(setting),
      setting.type.expected,
      setting.updateMode,
      setting.importance,
    ]),
  )
}

function resourceTable(settings: ReadonlyMap<string, Setting>): string {
  return table(
    ['name', 'description', 'default', 'broker setting', 'valid values'],
    [...settings].map(([name, setting]) => [
      `\`${name}\``,
      describe(setting),
      defaultOf(setting),
      setting.synonym === undefined ? '' : `\`${setting.synonym}\``,
      setting.type.expected,
    ]),
  )
}

function describe(setting: Setting): string {
  const notes = []
  if (setting.support === 'not-yet') notes.push('*Not yet.*')
  if (setting.support === 'no-effect') notes.push('*No effect.*')
  if (setting.refusal !== undefined) notes.push(`*Rejected: ${setting.refusal.because}.*`)
  if (setting.isInternal) notes.push('*Internal.*')
  if (setting.isLegacy) notes.push('*Kafka 3.9 alone.*')
  return [setting.text, ...notes].join(' ')
}

function defaultOf({ type }: Setting): string {
  const { defaultText } = type
  if (defaultText === undefined) return 'required'
  if (defaultText === null) return ''
  return defaultText === '' ? 'empty' : `\`${defaultText}\``
}
