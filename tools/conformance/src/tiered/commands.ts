import { existsSync, readdirSync } from 'node:fs'
import { join } from 'node:path'
import { type Command, Option } from 'commander'
import { judgeMixedTiering, LAYOUTS, type Layout } from './mixed-cluster.ts'
import { judgeRecordedBroker } from './recorded-broker.ts'
import { replaySettings } from './recorded-settings.ts'
import type { OnStep } from './recording.ts'

export function addTieredCommands(
  program: Command,
  fromHere: (path: string) => string,
  judge: (steps: (onStep: OnStep) => Promise<void>) => Promise<void>,
): void {
  program
    .command('tiered')
    .argument('<dir>', 'a recorded broker (folder.tar.gz, expected.jsonl, answers.jsonl), or a directory of them')
    .description('open brokers that Apache Kafka has tiered, and compare records, responses and setting changes')
    .action((path: string) => judge((onStep) => judgeRecordings(fromHere(path), onStep)))

  program
    .command('tiered-cluster')
    .description('replicate a tiered topic between Ottla and Apache Kafka, and hand it back; needs Java and Maven')
    .addOption(new Option('--layout <layout...>', 'the object layouts').choices(LAYOUTS).default(LAYOUTS))
    .action(({ layout }: { layout: Layout[] }) =>
      judge(async (onStep) => {
        for (const each of layout) await judgeMixedTiering(each, onStep)
      }),
    )
}

async function judgeRecordings(directory: string, onStep: OnStep): Promise<void> {
  for (const path of [directory, ...readdirSync(directory).map((name) => join(directory, name))]) {
    if (existsSync(join(path, 'folder.tar.gz'))) await judgeRecordedBroker(path, onStep)
  }
  const settings = join(directory, 'settings.jsonl')
  if (existsSync(settings)) await replaySettings(settings, onStep)
}
