import { Command } from 'commander'
import { checkHealth, describeCluster, unregisterBroker } from '../cluster/run-cluster.ts'
import { accessOptions } from '../connection/cluster-access.ts'
import { wholeNumber } from '../flags/value-parsers.ts'
import { outputOption } from '../output/format.ts'
import { confirmOptions } from '../prompts/confirm.ts'

/** `ottla cluster describe|health|unregister` */
export function clusterCommand(): Command {
  const cluster = new Command('cluster').description('Show the brokers of a cluster and its health.')
  const add = (name: string, description: string, isDefault = false) =>
    accessOptions(cluster.command(name, { isDefault }).description(description)).addOption(outputOption())

  add('describe', 'Show the id of the cluster, and its brokers with their partitions.', true).action(describeCluster)
  add('health', 'List partitions without a leader or with replicas out of sync; exits with 1 if there are any.').action(
    checkHealth,
  )
  confirmOptions(add('unregister', 'Remove a broker that is gone for good from the cluster.'))
    .argument('<broker>', 'its id', wholeNumber('the broker'))
    .action(unregisterBroker)
  return cluster
}
