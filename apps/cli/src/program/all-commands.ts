import type { Command } from 'commander'
import { kafkaLeaderElection, kafkaReassignPartitions } from '../kafka-tools/topics/partitions.ts'
import { loadYaml } from '../output/lazy-yaml.ts'
import { commandList } from './command-list.ts'
import { rootCommand } from './root-command.ts'

await loadYaml()
const builders = await Promise.all(commandList.map(({ load }) => load()))

/** Builds a new root command with every command loaded, for the reference page and for tests. */
export function program(): Command {
  return rootCommand([...builders, kafkaReassignPartitions, kafkaLeaderElection].map((build) => build()))
}
