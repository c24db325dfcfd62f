import { isoTime, utcTimeMs } from '@ottla/record-io'
import { Command } from 'commander'
import { accessOptions, withClient } from '../connection/cluster-access.ts'
import { UsageError } from '../errors/user-errors.ts'
import { timeMs } from '../flags/parse-time.ts'
import { integer, several, wholeNumber } from '../flags/value-parsers.ts'
import { type DeleteOffsetsOptions, deleteGroups, deleteOffsets } from '../groups/delete-groups.ts'
import { describeGroups } from '../groups/describe-groups.ts'
import { listGroups } from '../groups/list-groups.ts'
import { resetOffsets } from '../groups/reset-offsets.ts'
import { type ChosenGroups, chosenGroups } from '../groups/select-groups.ts'
import { liveOptions } from '../live/live-options.ts'
import { outputOption } from '../output/format.ts'
import { askingFirst, confirmOptions } from '../prompts/confirm.ts'

const TOPIC = [
  '--topic <topic[:partitions]>',
  'a topic, or some of its partitions: orders:0,1; may be given several times',
] as const

/** Groups may be named as with kafka-consumer-groups, by `--group`, or as with our other commands, just so. */
function byName<Options extends ChosenGroups>(
  run: (options: Options) => Promise<unknown>,
): (named: string[], options: Options) => Promise<void> {
  return async (named, options) => {
    await run(named.length === 0 ? options : { ...options, group: [...(options.group ?? []), ...named] })
  }
}

/** `ottla groups list|describe|reset-offsets|delete|delete-offsets`, with the flags of kafka-consumer-groups and kafka-groups. */
export function groupsCommand(): Command {
  const groups = new Command('groups').description('Look at groups, and reset and delete their offsets.')
  const add = (name: string, description: string) =>
    accessOptions(groups.command(name).description(description)).addOption(outputOption())
  const many = (command: Command) =>
    command
      .argument('[groups...]', 'the groups, as with --group')
      .option('--group <group>', 'may be given several times', several)
      .option('--all-groups', 'every group that consumers or Streams applications are or were in')
      .option('--share', 'with --all-groups: every share group instead; with reset-offsets: create a share group')

  add('list', 'List groups of all types.')
    .option('--state [states]', 'show states; only groups in these, separated by commas')
    .option('--type [types]', 'only groups of these types, separated by commas: classic, consumer, share, streams')
    .option('--protocol <type>', 'only groups of this protocol type')
    .option('--consumer', 'only what consumers are or were in, by either protocol')
    .action(listGroups)

  many(add('describe', 'Show offsets and lag, or members, or states of groups.'))
    .option('--offsets', 'offsets and lag of each partition; this is the default')
    .option('--members', 'the members and how many partitions each has')
    .option('--state', 'coordinator, strategy and state')
    .option('--verbose', 'show more: leader epochs; assignments; epochs of the group')
    .action(byName(describeGroups))

  liveOptions(add('watch', 'Show live the lag and rates of all groups, or the partitions and members of some.'))
    .argument('[groups...]')
    .action(async (named, options) => (await import('../live/run-live.ts')).watchGroups(named, options))

  many(add('reset-offsets', 'Set offsets of groups without members; without --execute only show which.'))
    .option(...TOPIC, several)
    .option('--all-topics', 'every partition that the group has an offset for')
    .option('--to-earliest', 'to the first record')
    .option('--to-latest', 'to the end')
    .option('--to-current', 'to where it is; to the end where it has been nowhere')
    .option('--to-offset <offset>', 'to this offset', wholeNumber('--to-offset'))
    .option('--shift-by <number>', 'so many records forward, or back below 0', integer('--shift-by'))
    .option(
      '--to-datetime <time>',
      "to the first record from 2026-01-31T14:00 on, in UTC unless an offset follows; or -2h, or 'yesterday 14:00'",
      isoOf,
    )
    .option('--by-duration <duration>', 'to the first record within the last PnDTnHnMnS')
    .option('--from-file <file>', 'as lines of topic,partition,offset say, or of group,topic,partition,offset')
    .option('--dry-run', 'change nothing')
    .option('--execute', 'set the offsets')
    .option('--export', 'print lines that --from-file takes')
    .action(byName(resetOffsets))

  confirmOptions(many(add('delete', 'Delete groups without members, with their offsets.'))).action(
    byName((options: ChosenGroups) => askingFirst(describeDeletion, deleteGroups)(options, options)),
  )

  confirmOptions(add('delete-offsets', 'Delete offsets of partitions that no member of the group reads.'))
    .requiredOption('--group <group>', 'the group')
    .requiredOption(...TOPIC, several)
    .action((options: DeleteOffsetsOptions) =>
      askingFirst(() => `delete the offsets of ${options.group} for ${options.topic.join(', ')}`, deleteOffsets)(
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

/** A time that depends on the clock or the zone of this machine is shown as what it was taken for. */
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
