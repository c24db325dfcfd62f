import type { Client } from '@ottla/client'
import type { ResetResult } from '@ottla/streams'
import { Command } from 'commander'
import { accessOptions, withClient } from '../connection/cluster-access.ts'
import { InputError, UsageError } from '../errors/user-errors.ts'
import { timeMs } from '../flags/parse-time.ts'
import { collectValues } from '../flags/value-parsers.ts'
import { type OutputFormat, outputOption, printOutcome } from '../output/format.ts'
import { type ConfirmOptions, confirmOptions, isConfirmed } from '../prompts/confirm.ts'

type ResetFlags = Parameters<typeof withClient>[0] &
  ConfirmOptions & {
    readonly to: string
    readonly inputTopic?: readonly string[]
    readonly force?: boolean
    readonly output?: OutputFormat
  }

/** `ottla streams reset`. */
export function streamsCommand(): Command {
  const streams = new Command('streams').description('Reset Kafka Streams applications.')
  const reset = streams
    .command('reset')
    .description('Reset a stopped application: delete its internal topics and reset its input offsets.')
    .argument('<application-id>')
    .option('--to <position>', 'earliest, latest, a time such as -2h, or none to commit no offsets', 'earliest')
    .option('--input-topic <topic>', 'an input topic without committed offsets; can be repeated', collectValues)
    .option('--force', 'remove crashed instances that are still in the group')
  confirmOptions(accessOptions(reset).addOption(outputOption())).action(resetStreams)
  return streams
}

async function resetStreams(applicationId: string, flags: ResetFlags): Promise<void> {
  const { resetApplication, StreamsError } = await import('@ottla/streams')
  const options = { applicationId, to: parsePosition(flags.to), inputTopics: flags.inputTopic, force: flags.force }
  await withClient(flags, async (client) => {
    const run = (dryRun: boolean) =>
      resetApplication(client, { ...options, dryRun }).catch((error: unknown) => {
        throw error instanceof StreamsError ? new InputError(error.message.replace('use force', 'add --force')) : error
      })
    const plan = await run(true)
    if (!plan.hadGroup && plan.deletedTopics.length === 0 && plan.offsets.length === 0) {
      throw new InputError(`${applicationId} has no group and no internal topics (ottla groups list shows the groups)`)
    }
    for (const topic of plan.keptTopics)
      process.stderr.write(`keeping ${topic}, which belongs to another application\n`)
    await warnOfHiddenNames(client, `${applicationId}-`)
    const action = `reset ${applicationId} and delete ${plan.deletedTopics.join(', ') || 'no topic'}`
    const result = (await isConfirmed(flags, action, 'refuse')) ? await run(false) : plan
    printOutcome(
      describeResult(result, flags.dryRun === true),
      { ...result, dryRun: flags.dryRun === true },
      flags.output,
    )
  })
}

/** The plan comes from the lists of topics and groups, in which the brokers omit those that the user may not describe. */
async function warnOfHiddenNames({ admin }: Client, prefix: string): Promise<void> {
  const warn = (kind: string, effect: string) =>
    process.stderr.write(
      `warning: without Describe on all ${kind} that start with ${prefix}, the reset can ${effect}\n`,
    )
  const [[topic], [group], cluster] = await Promise.all([
    admin.topics.describe([prefix]),
    admin.groups.describeAll([prefix]),
    admin.cluster.describe({ includeAuthorizedOperations: true }),
  ])
  if (topic?.error?.errorName === 'TOPIC_AUTHORIZATION_FAILED') warn('topics', 'leave old state behind')
  if (group?.error?.errorName === 'GROUP_AUTHORIZATION_FAILED' && !cluster.authorizedOperations?.includes('describe'))
    warn('groups', 'stop at a topic that may belong to another application')
}

function parsePosition(text: string): 'earliest' | 'latest' | 'none' | Date {
  if (text === 'earliest' || text === 'latest' || text === 'none') return text
  const ms = timeMs(text)
  if (ms === undefined) throw new UsageError(`--to: '${text}' is not earliest, latest, none or a time such as -2h`)
  return new Date(ms)
}

function describeResult({ deletedTopics, offsets }: ResetResult, isDryRun: boolean): string {
  return [
    ...deletedTopics.map((topic) => `${isDryRun ? 'would delete' : 'deleted'} ${topic}`),
    ...offsets.map(
      ({ topic, partition, offset }) => `${isDryRun ? 'would set' : 'set'} ${topic}-${partition} to offset ${offset}`,
    ),
    'Stores without a changelog remain on the instances; call cleanUp() on each instance to delete them.',
  ].join('\n')
}
