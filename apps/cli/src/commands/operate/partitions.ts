import { Command } from 'commander'
import { accessOptions } from '../../connection/cluster-access.ts'
import { UsageError } from '../../errors/report.ts'
import { collectValues, integerAtLeast, WITH_UNITS } from '../../flags/value-parsers.ts'
import { outputOption } from '../../output/format.ts'
import type { ElectOptions } from '../../partitions/run-elect.ts'
import type { OwnReassignOptions } from '../../partitions/run-reassign.ts'
import { type ConfirmOptions, confirmOptions, isConfirmed } from '../../prompts/confirm.ts'

/**
 * `ottla partitions reassign|elect`, which take the flags of kafka-reassign-partitions and kafka-leader-election but
 * require fewer of them.
 */
export function partitionsCommand(): Command {
  const partitions = new Command('partitions').description('Reassign partitions between brokers, and elect leaders.')

  reassignOptions(accessOptions(partitions.command('reassign')))
    .description(
      'Balance replicas across racks, machines and brokers with as few moves as possible. Without --execute, only show ' +
        'the planned moves and their size.',
    )
    .option('--topic <topic>', 'only this topic; can be repeated', collectValues)
    .option('--dry-run', 'show the plan without executing it (the default)')
    .addOption(outputOption())
    .addHelpText(
      'after',
      `
Examples:
  ottla partitions reassign                                   show the moves that would balance the cluster
  ottla partitions reassign --execute --throttle 50MB         start them, limited to 50 MB/s between brokers
  ottla partitions reassign --verify                          show progress, and remove the throttle when done
  ottla partitions reassign --broker-list 1,2 --execute       move all replicas to brokers 1 and 2
  ottla partitions reassign -o json > plan.json               save a plan to edit, for --reassignment-json-file`,
    )
    .action(async (options: OwnReassignOptions) => (await import('../../partitions/run-reassign.ts')).reassign(options))

  confirmOptions(electOptions(accessOptions(partitions.command('elect'))))
    .description('Elect the preferred leader of the given partitions, or of all partitions.')
    .option(
      '--leader <id>',
      'in an unclean election: elect this broker instead of the one with the best log',
      integerAtLeast('--leader'),
    )
    .addOption(outputOption())
    .action(async (options: ElectOptions & ConfirmOptions & { leader?: number }) => {
      const { elect, electUnclean } = await import('../../partitions/run-elect.ts')
      if (options.electionType === 'unclean') return electUnclean(options)
      if (options.leader !== undefined) throw new UsageError('--leader needs --election-type unclean')
      if (await isConfirmed({ ...options, yes: true }, 'elect the preferred leaders')) await elect(options)
    })
  return partitions
}

const TIMEOUT_MS = 10_000

export function reassignOptions(command: Command, { milliseconds, size } = WITH_UNITS): Command {
  return command
    .option('--bootstrap-controller <host:port>', 'with --list: connect to these controllers instead of a broker')
    .option('--execute', 'start the reassignment')
    .option('--verify', 'show the progress of the reassignment, and remove the throttles once it is complete')
    .option('--cancel', 'cancel reassignments in progress; partitions keep their previous replicas')
    .option('--list', 'list all reassignments in progress')
    .option(
      '--reassignment-json-file <file>',
      'the plan: {"version":1,"partitions":[{"topic":"a","partition":0,"replicas":[1,2]}]}',
    )
    .option('--broker-list <ids>', 'the brokers to place the replicas on, separated by commas', brokerIds)
    .option('--disable-rack-aware', 'ignore racks when placing replicas')
    .option('--throttle <bytes>', 'limit replication between brokers to this many bytes per second', size('--throttle'))
    .option(
      '--replica-alter-log-dirs-throttle <bytes>',
      'limit copying between the log directories of a broker to this many bytes per second',
      size('--replica-alter-log-dirs-throttle'),
    )
    .option('--preserve-throttles', 'with --verify or --cancel: keep the throttles')
    .option('--additional', 'start a reassignment while others are in progress, or change their throttle')
    .option('--disallow-replication-factor-change', 'reject a plan that changes the replication factor of a partition')
    .option(
      '--timeout <ms>',
      'how long to wait for moves between log directories to start',
      milliseconds('--timeout'),
      TIMEOUT_MS,
    )
}

export function electOptions(command: Command): Command {
  return command
    .option(
      '--election-type <type>',
      'preferred: the first replica, if it is in sync; unclean: the live replica with the best log, which loses the records that it lacks',
      electionType,
    )
    .option('--topic <topic>', 'only this topic; requires --partition')
    .option('--partition <number>', 'the partition', integerAtLeast('--partition'))
    .option('--all-topic-partitions', 'every partition that needs an election')
    .option(
      '--path-to-json-file <file>',
      'read the partitions from a file: {"partitions":[{"topic":"a","partition":0}]}',
    )
}

function electionType(text: string): string {
  const type = text.toLowerCase()
  if (type !== 'preferred' && type !== 'unclean') {
    throw new UsageError(`--election-type: '${text}' is neither preferred nor unclean`)
  }
  return type
}

function brokerIds(text: string): number[] {
  return text.split(',').map((id) => integerAtLeast('--broker-list')(id.trim()))
}
