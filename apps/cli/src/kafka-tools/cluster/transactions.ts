import { succeeded } from '@ottla/client'
import { transactionsCommand } from '../../commands/transactions.ts'
import { accessOptions, type ClusterAccess, withClient } from '../../connection/cluster-access.ts'
import { UsageError } from '../../errors/report.ts'
import { WITHOUT_UNITS } from '../../flags/value-parsers.ts'
import { print } from '../../output/print-text.ts'
import { commandTool, splitAccess } from '../runner/command-tool.ts'
import { KAFKA_VERSION, type ToolMain } from '../runner/tool-main.ts'

const run = commandTool(() => {
  const tool = transactionsCommand(WITHOUT_UNITS).name('kafka-transactions').version(KAFKA_VERSION, '-v, --version')
  accessOptions(tool.command('forceTerminateTransaction'))
    .description('Abort the open transaction of a transactional id, and fence its producer.')
    .requiredOption('--transactionalId <id>', 'the transactional id')
    .action(async (options: ClusterAccess & { transactionalId: string }) => {
      await withClient(options, async ({ admin }) =>
        succeeded(await admin.transactions.fence([options.transactionalId])),
      )
    })
  return tool.hook('preAction', (_tool, action) => {
    const { bootstrapServer, topic, brokerId } = action.opts()
    if (!bootstrapServer) throw new UsageError('--bootstrap-server is required')
    if (action.name() === 'find-hanging' && topic === undefined && brokerId === undefined) {
      throw new UsageError('find-hanging needs --topic or --broker-id')
    }
    action.setOptionValue('print', printTable)
  })
})

export const main: ToolMain = (args) => {
  const [access, rest] = splitAccess(args)
  return run([...rest, ...access])
}

/** Prints a table like kafka-transactions: each cell is padded to its column's width and followed by a tab. */
function printTable(rows: readonly Readonly<Record<string, unknown>>[], columns: readonly string[]): void {
  const titleOf = (name: string) =>
    name === 'durationMinutes' ? 'Duration(min)' : name[0]!.toUpperCase() + name.slice(1)
  const cellOf = (name: string, value: unknown) => String(value ?? (name === 'latestCoordinatorEpoch' ? -1 : 'None'))
  const lines = [columns.map(titleOf), ...rows.map((row) => columns.map((name) => cellOf(name, row[name])))]
  const widths = columns.map((_, index) => lines.reduce((widest, line) => Math.max(widest, line[index]!.length), 0))
  for (const line of lines) print(line.map((cell, index) => `${cell.padEnd(widths[index]!)}\t`).join(''))
}
