import { Command } from 'commander'
import { electOptions, reassignOptions } from '../../commands/partitions.ts'
import { accessOptions } from '../../connection/cluster-access.ts'
import { UsageError } from '../../errors/user-errors.ts'
import { type ElectOptions, elect } from '../../partitions/run-elect.ts'
import { type ReassignOptions, reassignAsKafka } from '../../partitions/run-reassign.ts'
import { commandTool } from '../runner/command-tool.ts'
import { KAFKA_VERSION } from '../runner/tool-main.ts'

export const reassignPartitions = commandTool(kafkaReassignPartitions, { suggestsHelp: true, failuresTo: 'stdout' })
export const leaderElection = commandTool(kafkaLeaderElection, { suggestsHelp: true })

/** Unlike `ottla partitions`, Kafka's tools have no defaults for the action and its partitions. */
export function kafkaReassignPartitions(): Command {
  return reassignOptions(accessOptions(new Command('kafka-reassign-partitions')))
    .version(KAFKA_VERSION)
    .description(
      "`ottla partitions reassign` as Kafka's own tool: one action, by JSON files. A link of this name to the program is the tool.",
    )
    .option('--generate', 'print a plan for the topics of a file, and where they are now')
    .option('--topics-to-move-json-file <file>', 'for --generate: {"version":1,"topics":[{"topic":"a"}]}')
    .action(async (options: ReassignOptions) => reassignAsKafka(options))
}

export function kafkaLeaderElection(): Command {
  return electOptions(accessOptions(new Command('kafka-leader-election')))
    .version(KAFKA_VERSION)
    .description("`ottla partitions elect` as Kafka's own tool, also by a link of this name to the program.")
    .option('--admin.config <file>', 'the old name of --command-config')
    .action(async ({ 'admin.config': oldConfig, ...options }: ElectOptions & { 'admin.config'?: string }) => {
      if (oldConfig !== undefined && options.commandConfig !== undefined) {
        throw new UsageError('--admin.config is the old name of --command-config; give only one')
      }
      if (oldConfig !== undefined) process.stdout.write('--admin.config is an old name: use --command-config\n')
      const access = oldConfig === undefined ? options : { ...options, commandConfig: oldConfig }
      await electAsKafka(access)
    })
}

/** As kafka-leader-election does it: what is to be elected has to be said. */
async function electAsKafka(options: ElectOptions): Promise<void> {
  const { electionType, bootstrapServer, topic, allTopicPartitions, pathToJsonFile } = options
  if (electionType === undefined) throw new UsageError('--election-type is missing')
  if (bootstrapServer === null) throw new UsageError('--bootstrap-server is missing')
  if ([topic, allTopicPartitions, pathToJsonFile].every((scope) => scope === undefined)) {
    throw new UsageError('give one of --topic, --all-topic-partitions and --path-to-json-file')
  }
  await elect(options)
}
