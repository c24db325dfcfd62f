import { exitCode } from '@ottla/app-kit/exit-code'
import { type Command, CommanderError } from 'commander'
import { kafkaAcls } from './commands/acls.ts'
import { kafkaConfigs } from './commands/configs.ts'
import { kafkaConnectTool, kafkaMirrorMaker } from './commands/connect.ts'
import { kafkaLeaderElection, kafkaReassignPartitions } from './commands/partitions.ts'
import { kafkaDelegationTokens } from './commands/tokens.ts'
import { kafkaConsumerPerfTest } from './kafka-tools/consumer-perf.ts'
import { kafkaEndToEndLatency } from './kafka-tools/e2e-latency.ts'
import { kafkaProducerPerfTest } from './kafka-tools/producer-perf.ts'
import { explain, isWrongUse } from './report.ts'

interface KafkaTool {
  readonly command: () => Command
  /** Where it says what has failed. */
  readonly failuresTo: 'stdout' | 'stderr'
  /** The exit code for a wrong command line and for help, where it is not 1. */
  readonly wrongUseCode?: number
  /** The exit code for every error but those of the parser, where it is not 1. */
  readonly failureCode?: number
}

/** Kafka's own tools that the program has. They are commands of their own, so that `--version` is that of the tool. */
const tools: ReadonlyMap<string | undefined, KafkaTool> = new Map<string, KafkaTool>([
  ['connect-standalone', { command: () => kafkaConnectTool('standalone'), failuresTo: 'stderr', failureCode: 2 }],
  ['connect-distributed', { command: () => kafkaConnectTool('distributed'), failuresTo: 'stderr', failureCode: 2 }],
  ['connect-mirror-maker', { command: kafkaMirrorMaker, failuresTo: 'stderr', wrongUseCode: 255 }],
  ['kafka-reassign-partitions', { command: kafkaReassignPartitions, failuresTo: 'stdout' }],
  ['kafka-acls', { command: kafkaAcls, failuresTo: 'stdout' }],
  ['kafka-delegation-tokens', { command: kafkaDelegationTokens, failuresTo: 'stderr' }],
  ['kafka-producer-perf-test', { command: kafkaProducerPerfTest, failuresTo: 'stderr' }],
  ['kafka-consumer-perf-test', { command: kafkaConsumerPerfTest, failuresTo: 'stderr' }],
  ['kafka-e2e-latency', { command: kafkaEndToEndLatency, failuresTo: 'stderr' }],
  ['kafka-configs', { command: kafkaConfigs, failuresTo: 'stderr' }],
  ['kafka-leader-election', { command: kafkaLeaderElection, failuresTo: 'stderr' }],
])

export function hasKafkaTool(name: string): boolean {
  return tools.has(name)
}

/** Runs a tool by Kafka's name for it; `undefined` where there is none. */
export function runKafkaTool([name, ...args]: readonly string[]): Promise<void> | undefined {
  const tool = tools.get(name)
  // Alone among Kafka's tools here, it takes an empty command line for a request for help.
  if (name === 'kafka-producer-perf-test' && args.length === 0) return Promise.resolve(tool!.command().outputHelp())
  return tool && run(tool, args)
}

async function run(
  { command, failuresTo, wrongUseCode, failureCode }: KafkaTool,
  args: readonly string[],
): Promise<void> {
  try {
    await command()
      .exitOverride()
      .parseAsync([...args], { from: 'user' })
  } catch (error) {
    process.exitCode = (error instanceof CommanderError ? undefined : failureCode) ?? exitCodeOf(error, wrongUseCode)
    const { text } = explain(error)
    if (text === undefined) return
    if (isWrongUse(error)) process.stderr.write(`${text}\n(add --help for what this command takes)\n`)
    else if (failuresTo === 'stdout') process.stdout.write(`Error: ${text}\n`)
    else process.stderr.write(`${text}\n`)
  }
}

/** As scripts know it of Kafka's tools: a wrong command line ends with 1 like everything else, and help does as well. */
function exitCodeOf(error: unknown, wrongUseCode: number = exitCode.failed): number {
  if (error instanceof CommanderError) return error.code === 'commander.version' ? exitCode.done : wrongUseCode
  return isWrongUse(error) ? wrongUseCode : exitCode.failed
}
