import { parseBrokerConfig } from '@ottla/broker'
import { parseProperties } from '@ottla/platform'
import { expect, it } from 'vitest'
import { brokerIds, controllersFor, type DevCluster, portsOf, propertiesOf } from './dev-cluster.ts'

const clusterOf = (brokerCount: number): DevCluster => ({
  clusterId: 'b3R0bGEAAAFAAAAAAAAAAQ',
  brokerCount,
  controllerCount: controllersFor(brokerCount),
  port: 9092,
})

const configOf = (cluster: DevCluster, id: number) =>
  parseBrokerConfig(parseProperties(propertiesOf(cluster, id, '/data')).entries)

it.each([1, 2, 3, 5])('gives each of %i brokers valid settings without warnings, and distinct ports', (count) => {
  const cluster = clusterOf(count)
  for (const id of brokerIds(cluster)) expect(configOf(cluster, id)).toMatchObject({ problems: [], warnings: [] })
  const ports = portsOf(cluster)
  expect(new Set(ports).size).toBe(ports.length)
})

it('uses three replicas and three voters, so that one broker may fail', () => {
  const { config } = configOf(clusterOf(5), 4)
  expect(config).toMatchObject({
    defaultReplicationFactor: 3,
    offsetsTopicReplicationFactor: 3,
    processRoles: ['broker'],
  })
  expect(config?.controllerQuorumVoters.map(({ id }) => id)).toEqual([1, 2, 3])
  // A quorum of two would need both controllers running, so two brokers get one controller.
  expect(configOf(clusterOf(2), 1).config?.controllerQuorumVoters).toHaveLength(1)
})
