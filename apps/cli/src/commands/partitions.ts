import { Command } from 'commander'
import { accessOptions } from '../connection/cluster-access.ts'
import { UsageError } from '../errors/report.ts'
import { several, wholeNumber } from '../flags/value-parsers.ts'
import { outputOption } from '../output/format.ts'
import type { ElectOptions } from '../partitions/run-elect.ts'
import type { OwnReassignOptions } from '../partitions/run-reassign.ts'
import { type ConfirmOptions, confirmOptions, isConfirmed } from '../prompts/confirm.ts'

/** `ottla partitions reassign|elect`: with the flags of kafka-reassign-partitions and kafka-leader-election, and less to say. */
export function partitionsCommand(): Command {
  const partitions = new Command('partitions').description('Move partitions between brokers, and choose their leaders.')

  reassignOptions(accessOptions(partitions.command('reassign')))
    .description(
      'Balance the cluster: spread replicas over racks, machines and brokers, with as few moves as that takes. Only tells ' +
        'what would move, and how many bytes, until --execute is given.',
    )
    .option('--topic <topic>', 'only this topic; may be given several times', several)
    .option('--dry-run', 'change nothing; the default')
    .addOption(outputOption())
    .addHelpText(
      'after',
      `
Examples:
  ottla partitions reassign                                   what a balanced cluster takes
  ottla partitions reassign --execute --throttle 50000000     do it, with 50 MB/s between brokers
  ottla partitions reassign --verify                          how far it is; takes the throttle away at its end
  ottla partitions reassign --broker-list 1,2 --execute       empty all brokers but these
  ottla partitions reassign -o json > plan.json               a plan to change, for --reassignment-json-file`,
    )
    .action(async (options: OwnReassignOptions) => (await import('../partitions/run-reassign.ts')).reassign(options))

  confirmOptions(electOptions(accessOptions(partitions.command('elect'))))
    .description('Have partitions led by the first of their replicas again: all of them, where none is named.')
    .addOption(outputOption())
    .action(async (options: ElectOptions & ConfirmOptions) => {
      const isUnclean = options.electionType === 'unclean'
      const action = isUnclean
        ? 'elect leaders that are out of sync, and lose the records that they lack'
        : 'elect the preferred leaders'
      if (!(await isConfirmed({ ...options, yes: options.yes || !isUnclean }, action))) return
      await (await import('../partitions/run-elect.ts')).elect(options)
    })
  return partitions
}

const TIMEOUT_MS = 10_000

export function reassignOptions(command: Command): Command {
  return command
    .option('--bootstrap-controller <host:port>', 'with --list: ask these controllers, and no broker')
    .option('--execute', 'begin the moves')
    .option('--verify', 'tell how far they are; take the throttles away once all are done')
    .option('--cancel', 'end moves that are under way: partitions stay where they were')
    .option('--list', 'list all moves that are under way')
    .option(
      '--reassignment-json-file <file>',
      'the plan: {"version":1,"partitions":[{"topic":"a","partition":0,"replicas":[1,2]}]}',
    )
    .option('--broker-list <ids>', 'the brokers that are to have the replicas, separated by commas', brokerIds)
    .option('--disable-rack-aware', 'spread replicas over brokers without regard to racks')
    .option('--throttle <bytes>', 'copy so many bytes a second between brokers', wholeNumber('--throttle'))
    .option(
      '--replica-alter-log-dirs-throttle <bytes>',
      'copy so many bytes a second between folders of a broker',
      wholeNumber('--replica-alter-log-dirs-throttle'),
    )
    .option('--preserve-throttles', 'with --verify and --cancel: leave the throttles')
    .option('--additional', 'begin moves while others are under way, or change their throttle')
    .option('--disallow-replication-factor-change', 'refuse a plan that gives a partition more or fewer replicas')
    .option('--timeout <ms>', 'how long replicas may take to go to their folders', wholeNumber('--timeout'), TIMEOUT_MS)
}

export function electOptions(command: Command): Command {
  return command
    .option(
      '--election-type <type>',
      'preferred: the first replica, where it is in sync; unclean: any that is alive, which loses records that it does not have',
      electionType,
    )
    .option('--topic <topic>', 'only this topic, with --partition')
    .option('--partition <number>', 'the partition', wholeNumber('--partition'))
    .option('--all-topic-partitions', 'every partition that needs it')
    .option('--path-to-json-file <file>', 'those of a file: {"partitions":[{"topic":"a","partition":0}]}')
}

function electionType(text: string): string {
  const type = text.toLowerCase()
  if (type !== 'preferred' && type !== 'unclean') {
    throw new UsageError(`--election-type: '${text}' is neither preferred nor unclean`)
  }
  return type
}

function brokerIds(text: string): number[] {
  return text.split(',').map((id) => wholeNumber('--broker-list')(id.trim()))
}
