/** Extensions like those in `extensions.ts`, which only `@ottla/protocol/internal` exports. */
import { field, record } from '../notation.ts'

const extension = { kind: 'data', versions: '0', flexible: '0+' } as const

export const brokerFaultQuery = record({
  name: 'BrokerFaultQuery',
  about: 'Ottla only, in a DescribeCluster request: asks a broker whether it is half broken.',
  ...extension,
  fields: [],
})

export const brokerFaultReport = record({
  name: 'BrokerFaultReport',
  about: 'Ottla only, in a DescribeCluster response: the fault of this broker, and what it does about it.',
  ...extension,
  fields: [field('message', 'string', '0+')],
})

export const paddingQuery = record({
  name: 'PaddingQuery',
  about: "Ottla only, in a broker's Fetch request without partitions: asks for a response with `Padding`.",
  ...extension,
  fields: [],
})

export const padding = record({
  name: 'Padding',
  about: 'Ottla only, in a Fetch request or response without partitions: tests whether large messages get through.',
  ...extension,
  fields: [field('bytes', 'bytes', '0+')],
})

export const fenceCondition = record({
  name: 'FenceCondition',
  about:
    'Ottla only, in a BrokerHeartbeat request: `wantFence` fences the broker only if none of these brokers is fenced.',
  ...extension,
  fields: [field('liveBrokerIds', '[]int32', '0+')],
})
