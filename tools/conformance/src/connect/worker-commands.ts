import { createHmac } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { ToolError } from '@ottla/rig'
import type { Command } from 'commander'
import { runMirrorHandover } from './mirror-handover.ts'
import { type MixedGroupOptions, runMixedGroup } from './mixed-group.ts'
import { readLines } from './recording.ts'
import { type DeadLetters, replayLifecycle } from './replay-lifecycle.ts'
import { replayRest } from './replay-rest.ts'
import { replayShapes } from './replay-shapes.ts'
import { replayInternalTopics } from './replay-topics.ts'

const tell = (line: string) => void process.stdout.write(`${line}\n`)

/** Adds the Connect worker commands. `fromHere` resolves a path argument against the user's directory. */
export function addConnectWorkerCommands(program: Command, fromHere: (path: string) => string): void {
  program
    .command('connect-worker')
    .argument('<folder>', 'a folder with lifecycle.jsonl, internal-topics.jsonl and rest-more.jsonl')
    .description(
      "compare Ottla's Connect worker with the recorded calls, internal records and REST responses of another",
    )
    .action((folder: string) => replayWorker(fromHere(folder)))
  program
    .command('connect-rest')
    .argument('<file>', 'recorded requests to another Connect worker, with the shapes of its responses')
    .description('compare the status and JSON shape of each REST response with a recording')
    .action(async (file: string) => {
      if (!(await replayShapes(fromHere(file), tell))) throw new ToolError('the worker differs from the recording')
    })
  program
    .command('connect-group')
    .description('run an Apache Kafka and an Ottla Connect worker in one group; needs Java')
    .option('--kafka-version <version>', 'the Apache Kafka version', '4.3.1')
    .option('--protocol <name>', 'eager, compatible or sessioned', 'sessioned')
    .option('--exactly-once', 'enable exactly-once sources')
    .action((options: MixedGroupOptions) => runMixedGroup(options, tell))
  program
    .command('mirror-maker')
    .description("check that the Ottla and Apache Kafka MirrorMakers resume each other's work; needs Java")
    .option('--kafka-version <version>', 'the Apache Kafka version', '4.3.1')
    .action(({ kafkaVersion }: { kafkaVersion: string }) => runMirrorHandover(kafkaVersion, tell))
}

async function replayWorker(folder: string): Promise<void> {
  const topics = join(folder, 'internal-topics.jsonl')
  const requests = join(folder, 'rest-more.jsonl')
  const deadLetters: DeadLetters = new Map()
  const results = [
    await replayLifecycle(join(folder, 'lifecycle.jsonl'), deadLetters, tell),
    replayInternalTopics(topics, deadLetters, tell),
    await replayRest(requests, signingKeyOf(topics, readFileSync(requests, 'utf8')), tell),
  ]
  if (results.includes(false)) throw new ToolError('the worker differs from the recording')
}

/**
 * Finds the session key that signed the recorded requests with an empty body. The key was rotated during the recording.
 */
function signingKeyOf(topicsFile: string, requests: string): string {
  const records = readLines<{ key: unknown; value: { key: string } }>(topicsFile)
  const keys = records.filter(({ key }) => key === 'session-key').map(({ value }) => value.key)
  return keys.find((key) => requests.includes(createHmac('sha256', Buffer.from(key, 'base64')).digest('base64'))) ?? ''
}
