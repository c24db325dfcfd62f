import { parseDuration } from '@ottla/operations'
import { isoTime, utcTimeMs } from '@ottla/record-io'
import { Command } from 'commander'
import { accessOptions, withClient } from '../connection/cluster-access.ts'
import { UsageError } from '../errors/user-errors.ts'
import { timeMs } from '../flags/parse-time.ts'
import { collectValues, integer, integerAtLeast } from '../flags/value-parsers.ts'
import { type DeleteOffsetsOptions, deleteGroups, deleteOffsets } from '../groups/delete-groups.ts'
import { describeGroups } from '../groups/describe-groups.ts'
import { listGroups } from '../groups/list-groups.ts'
import { resetOffsets } from '../groups/reset-offsets.ts'
import { type ChosenGroups, chosenGroups } from '../groups/select-groups.ts'
import { liveOptions } from '../live/live-options.ts'
import { outputOption } from '../output/format.ts'
import { confirmOptions, withConfirmation } from '../prompts/confirm.ts'

const TOPIC = [
  '--topic <topic[:partitions]>',
  'a topic, optionally with partitions, as in orders:0,1; can be repeated',
] as const

/**
 * Wraps an action so that groups can be given with `--group`, as in kafka-consumer-groups, or as positional arguments.
 */
function byName<Options extends ChosenGroups>(
  run: (options: Options) => Promise<unknown>,
): (named: string[], options: Options) => Promise<void> {
  return async (named, options) => {
    await run(named.length === 0 ? options : { ...options, group: [...(options.group ?? []), ...named] })
  }
}

/** `ottla groups list|describe|reset-offsets|delete|delete-offsets`, with the flags of kafka-consumer-groups and kafka-groups. */
export function groupsCommand(): Command {
  const groups = new Command('groups').description('Inspect groups, and reset or delete their offsets.')
  const add = (name: string, description: string) =>
    accessOptions(groups.command(name).description(description)).addOption(outputOption())
  const many = (command: Command) =>
    command
      .argument('[groups...]', 'the groups; same as --group')
      .option('--group <group>', 'a group; can be repeated', collectValues)
      .option('--all-groups', 'all consumer and Streams groups, including empty ones')
      .option('--share', 'with --all-groups: select all share groups instead; with reset-offsets: create a share group')

  add('list', 'List groups of all types.')
    .option('--state [states]', "show each group's state; with a comma-separated list, only groups in those states")
    .option('--type [types]', 'only groups of these types, separated by commas: classic, consumer, share, streams')
    .option('--protocol <type>', 'only groups of this protocol type')
    .option('--consumer', 'only consumer groups, of either protocol')
    .action(listGroups)

  many(add('describe', 'Show the offsets and lag, the members, or the state of groups.'))
    .option('--offsets', 'show the offset and lag of each partition (the default)')
    .option('--members', 'show the members and their partition counts')
    .option('--state', 'show the coordinator, assignment strategy and state')
    .option('--verbose', 'also show leader epochs, assignments or group epochs')
    .action(byName(describeGroups))

  liveOptions(add('watch', 'Watch the lag and rates of all groups, or the partitions and members of the given groups.'))
    .argument('[groups...]')
    .action(async (named, options) => (await import('../live/run-live.ts')).watchGroups(named, options))

  many(add('reset-offsets', 'Reset the offsets of inactive groups. Without --execute, only show the new offsets.'))
    .option(...TOPIC, collectValues)
    .option('--all-topics', 'every partition that the group has an offset for')
    .option('--to-earliest', 'reset to the earliest offset')
    .option('--to-latest', 'reset to the latest offset')
    .option('--to-current', 'keep the committed offset, or use the latest offset if there is none')
    .option('--to-offset <offset>', 'reset to this offset', integerAtLeast('--to-offset'))
    .option(
      '--shift-by <number>',
      'shift the committed offset by this number; negative moves back',
      integer('--shift-by'),
    )
    .option(
      '--to-datetime <time>',
      "reset to the first record at or after this time: 2026-01-31T14:00 (UTC unless it has an offset), -2h or 'yesterday 14:00'",
      isoOf,
    )
    .option(
      '--by-duration <duration>',
      'reset to the first record within this duration before now, such as 2h or PT2H',
      isoDurationOf,
    )
    .option(
      '--from-file <file>',
      'read the offsets from lines of topic,partition,offset or group,topic,partition,offset',
    )
    .option('--dry-run', 'show the new offsets without applying them')
    .option('--execute', 'apply the new offsets')
    .option('--export', 'print the offsets in the format of --from-file')
    .action(byName(resetOffsets))

  confirmOptions(many(add('delete', 'Delete inactive groups and their offsets.'))).action(
    byName((options: ChosenGroups) => withConfirmation(describeDeletion, deleteGroups)(options, options)),
  )

  confirmOptions(add('delete-offsets', "Delete a group's offsets for partitions that none of its members reads."))
    .requiredOption('--group <group>', 'the group')
    .requiredOption(...TOPIC, collectValues)
    .action((options: DeleteOffsetsOptions) =>
      withConfirmation(() => `delete the offsets of ${options.group} for ${options.topic.join(', ')}`, deleteOffsets)(
        options,
        options,
      ),
    )
  return groups
}

async function describeDeletion(options: ChosenGroups): Promise<string> {
  const groups = await withClient(options, (client) => chosenGroups(client, 'delete', options))
  return groups.length === 0 ? 'delete no group' : `delete the groups and offsets of ${groups.join(', ')}`
}

/**
 * Converts a relative or local time to ISO 8601 and reports the result, since it depends on this machine's clock and
 * time zone.
 */
function isoOf(text: string): string {
  if (utcTimeMs(text) !== undefined) return text
  const ms = timeMs(text)
  if (ms === undefined) {
    throw new UsageError(
      `--to-datetime: '${text}' is not of the form YYYY-MM-DDThh:mm:ss.sss, -2h or 'yesterday 14:00'`,
    )
  }
  process.stderr.write(`${text} is ${isoTime(ms)}\n`)
  return isoTime(ms)
}

/** Converts a duration with units to ISO 8601, which the code that is shared with Kafka's tools expects. */
function isoDurationOf(text: string): string {
  const ms = parseDuration(text)
  return ms === undefined ? text : `PT${(ms / 1_000).toFixed(3)}S`
}
