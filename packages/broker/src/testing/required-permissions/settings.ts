import * as messages from '@ottla/protocol/messages'
import { cluster, type Need, NO_CLUSTER, NO_GROUP, NO_TOPIC, need } from './need.ts'

const retention = [{ name: 'retention.ms', value: '1', configOperation: 0 }]
const settingsOf = (resourceType: number, resourceName: string) => ({
  resources: [{ resourceType, resourceName, configs: resourceType === 2 ? retention : [] }],
})

export const onSettings: readonly Need[] = [
  need(
    'describeconfigs/topic',
    messages.describeConfigsApi,
    asked(2, 'shop'),
    [NO_TOPIC],
    [['DESCRIBE_CONFIGS TOPIC shop'], ['ALTER_CONFIGS TOPIC shop']],
  ),
  need(
    'describeconfigs/unknown-topic',
    messages.describeConfigsApi,
    asked(2, 'nowhere'),
    [NO_TOPIC],
    [['DESCRIBE_CONFIGS TOPIC nowhere']],
  ),
  ...(
    [
      ['describeconfigs/broker', 4, '1'],
      ['describeconfigs/broker-default', 4, ''],
      ['describeconfigs/broker-logger', 8, '1'],
      ['describeconfigs/client-metrics', 16, 'cm'],
    ] as const
  ).map(([name, type, resource]) =>
    need(
      name,
      messages.describeConfigsApi,
      asked(type, resource),
      [NO_CLUSTER],
      cluster('DESCRIBE_CONFIGS', 'ALTER_CONFIGS'),
    ),
  ),
  need(
    'describeconfigs/group',
    messages.describeConfigsApi,
    asked(32, 'readers'),
    [NO_GROUP],
    [['DESCRIBE_CONFIGS GROUP readers'], ['ALTER_CONFIGS GROUP readers']],
  ),
  ...(
    [
      ['alterconfigs', messages.alterConfigsApi],
      ['incrementalalterconfigs', messages.incrementalAlterConfigsApi],
    ] as const
  ).flatMap(([name, api]) => [
    need(`${name}/topic`, api, settingsOf(2, 'shop'), [NO_TOPIC], [['ALTER_CONFIGS TOPIC shop']]),
    need(`${name}/broker`, api, settingsOf(4, '1'), [NO_CLUSTER], cluster('ALTER_CONFIGS')),
    need(`${name}/broker-default`, api, settingsOf(4, ''), [NO_CLUSTER], cluster('ALTER_CONFIGS')),
    need(`${name}/client-metrics`, api, settingsOf(16, 'cm'), [NO_CLUSTER], cluster('ALTER_CONFIGS')),
    need(`${name}/group`, api, settingsOf(32, 'team'), [NO_GROUP], [['ALTER_CONFIGS GROUP team']]),
  ]),
  need(
    'incrementalalterconfigs/broker-logger',
    messages.incrementalAlterConfigsApi,
    settingsOf(8, '1'),
    [NO_CLUSTER],
    cluster('ALTER_CONFIGS'),
  ),
  need('gettelemetrysubscriptions/plain', messages.getTelemetrySubscriptionsApi, {}, [], [[]]),
  need('pushtelemetry/unknown-client', messages.pushTelemetryApi, {}, [], [[]]),
  need(
    'listconfigresources/all',
    messages.listConfigResourcesApi,
    {},
    [NO_CLUSTER],
    cluster('DESCRIBE_CONFIGS', 'ALTER_CONFIGS'),
  ),
]

function asked(resourceType: number, resourceName: string) {
  return { resources: [{ resourceType, resourceName, configurationKeys: null }] }
}
