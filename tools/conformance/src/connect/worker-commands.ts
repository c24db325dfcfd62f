import { ToolError } from '@ottla/rig'
import type { Command } from 'commander'
import type { MixedGroupOptions } from './mixed-group.ts'

const tell = (line: string) => void process.stdout.write(`${line}\n`)

/** Adds the Connect worker commands. `fromHere` resolves a path argument against the user's directory. */
export function addConnectWorkerCommands(program: Command, fromHere: (path: string) => string): void {
  program
    .command('connect-worker')
    .argument('<folder>', 'a folder with lifecycle.jsonl, internal-topics.jsonl and rest-more.jsonl')
    .description(
      "compare Ottla's Connect worker with the recorded calls, internal records and REST responses of another",
    )
    .action(async (folder: string) => (await import('./replay-worker.ts')).replayWorker(fromHere(folder), tell))
  program
    .command('connect-rest')
    .argument('<file>', 'recorded requests to another Connect worker, with the shapes of its responses')
    .description('compare the status and JSON shape of each REST response with a recording')
    .action(async (file: string) => {
      const { replayShapes } = await import('./replay-shapes.ts')
      if (!(await replayShapes(fromHere(file), tell))) throw new ToolError('the worker differs from the recording')
    })
  program
    .command('connect-group')
    .description('run an Apache Kafka and an Ottla Connect worker in one group; needs Java')
    .option('--kafka-version <version>', 'the Apache Kafka version', '4.3.1')
    .option('--protocol <name>', 'eager, compatible or sessioned', 'sessioned')
    .option('--exactly-once', 'enable exactly-once sources')
    .action(async (options: MixedGroupOptions) => (await import('./mixed-group.ts')).runMixedGroup(options, tell))
  program
    .command('mirror-maker')
    .description("check that the Ottla and Apache Kafka MirrorMakers resume each other's work; needs Java")
    .option('--kafka-version <version>', 'the Apache Kafka version', '4.3.1')
    .action(async ({ kafkaVersion }: { kafkaVersion: string }) =>
      (await import('./mirror-handover.ts')).runMirrorHandover(kafkaVersion, tell),
    )
}
