import { Command } from 'commander'
import { checkHealth, describeCluster, unregisterBroker } from '../cluster/run-cluster.ts'
import { accessOptions } from '../connection/cluster-access.ts'
import { integerAtLeast } from '../flags/value-parsers.ts'
import { outputOption } from '../output/format.ts'
import { confirmOptions } from '../prompts/confirm.ts'

/** `ottla cluster describe|health|unregister` */
export function clusterCommand(): Command {
  const cluster = new Command('cluster').description("Show a cluster's brokers and health.")
  const add = (name: string, description: string, isDefault = false) =>
    accessOptions(cluster.command(name, { isDefault }).description(description)).addOption(outputOption())

  add('describe', 'Show the cluster id and the brokers with their partition counts.', true).action(describeCluster)
  add('health', 'List offline and under-replicated partitions; exits with 1 if there are any.').action(checkHealth)
  confirmOptions(add('unregister', 'Permanently remove a stopped broker from the cluster.'))
    .argument('<broker>', 'the broker id', integerAtLeast('the broker'))
    .action(unregisterBroker)
  return cluster
}
