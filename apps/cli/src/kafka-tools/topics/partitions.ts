import { Command } from 'commander'
import { electOptions, reassignOptions } from '../../commands/operate/partitions.ts'
import { accessOptions } from '../../connection/cluster-access.ts'
import { UsageError } from '../../errors/user-errors.ts'
import { WITHOUT_UNITS } from '../../flags/value-parsers.ts'
import { type ElectOptions, elect } from '../../partitions/run-elect.ts'
import { type ReassignOptions, reassignAsKafka } from '../../partitions/run-reassign.ts'
import { commandTool } from '../runner/command-tool.ts'
import { KAFKA_VERSION } from '../runner/tool-main.ts'

export const reassignPartitions = commandTool(kafkaReassignPartitions, { suggestsHelp: true, failuresTo: 'stdout' })
export const leaderElection = commandTool(kafkaLeaderElection, { suggestsHelp: true })

/**
 * Defines `kafka-reassign-partitions`. Unlike `ottla partitions`, Kafka's tools require an explicit action and
 * partitions.
 */
export function kafkaReassignPartitions(): Command {
  return reassignOptions(accessOptions(new Command('kafka-reassign-partitions')), WITHOUT_UNITS)
    .version(KAFKA_VERSION)
    .description(
      'Reassign partitions with JSON plan files. Takes exactly one action; `ottla partitions reassign` has defaults.',
    )
    .option('--generate', 'print the current assignment and a proposed plan for the topics in a file')
    .option('--topics-to-move-json-file <file>', 'for --generate: {"version":1,"topics":[{"topic":"a"}]}')
    .action(async (options: ReassignOptions) => reassignAsKafka(options))
}

export function kafkaLeaderElection(): Command {
  return electOptions(accessOptions(new Command('kafka-leader-election')))
    .version(KAFKA_VERSION)
    .description(
      'Elect partition leaders. Takes an explicit election type and partitions; `ottla partitions elect` has defaults.',
    )
    .option('--admin.config <file>', 'deprecated name of --command-config')
    .action(async ({ 'admin.config': oldConfig, ...options }: ElectOptions & { 'admin.config'?: string }) => {
      if (oldConfig !== undefined && options.commandConfig !== undefined) {
        throw new UsageError('--admin.config is the old name of --command-config; give only one')
      }
      if (oldConfig !== undefined) process.stdout.write('--admin.config is deprecated: use --command-config\n')
      const access = oldConfig === undefined ? options : { ...options, commandConfig: oldConfig }
      await electAsKafka(access)
    })
}

/** Runs an election like kafka-leader-election, which requires an explicit election type and partitions. */
async function electAsKafka(options: ElectOptions): Promise<void> {
  const { electionType, bootstrapServer, topic, allTopicPartitions, pathToJsonFile } = options
  if (electionType === undefined) throw new UsageError('--election-type is missing')
  if (bootstrapServer === null) throw new UsageError('--bootstrap-server is missing')
  if ([topic, allTopicPartitions, pathToJsonFile].every((scope) => scope === undefined)) {
    throw new UsageError('give one of --topic, --all-topic-partitions and --path-to-json-file')
  }
  await elect(options)
}
