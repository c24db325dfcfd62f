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
