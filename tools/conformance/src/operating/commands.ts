import type { Command } from 'commander'
import { replayKafkaConfigs } from './kafka-configs.ts'
import { checkMetrics } from './metrics.ts'
import { replayQuotas } from './quotas.ts'

type Replay = (file: string) => Promise<boolean>

const COMMANDS: readonly (readonly [name: string, file: string, description: string, replay: Replay])[] = [
  ['metrics', 'a metrics-broker.jsonl', "look up each of Kafka's broker metrics by its JMX name", checkMetrics],
  ['kafka-configs', 'a tool-runs.jsonl', 'run the recorded command lines of kafka-configs', replayKafkaConfigs],
]

export function addOperatingCommands(program: Command, judge: (replay: Replay, file: string) => Promise<void>): void {
  program
    .command('quotas')
    .argument('<file>', 'a quotas.jsonl')
    .option('--quick', 'skip the cases that measure delays')
    .description('set, describe and exceed quotas as recorded from Kafka')
    .action((path: string, options: { quick?: boolean }) => judge((file) => replayQuotas(file, options), path))
  for (const [name, file, description, replay] of COMMANDS) {
    program
      .command(name)
      .argument('<file>', file)
      .description(description)
      .action((path: string) => judge(replay, path))
  }
}
