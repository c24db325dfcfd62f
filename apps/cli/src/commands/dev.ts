import { Command } from 'commander'
import { BROKERS_MAX } from '../dev/dev-cluster.ts'
import type { DevOptions, DownOptions, UpOptions } from '../dev/run-dev.ts'
import { UsageError } from '../errors/report.ts'
import { several, wholeNumber } from '../flags/value-parsers.ts'
import { type OutputFormat, outputOption } from '../output/format.ts'
import { askingFirst, type ConfirmOptions, confirmOptions } from '../prompts/confirm.ts'

/** `ottla dev up|down|status`: a cluster on a laptop. What runs it is loaded only then. */
export function devCommand(): Command {
  const dev = new Command('dev').description('Run a whole cluster on this machine, to develop and to try things out.')
  const add = (name: string, description: string) =>
    dev.command(name).description(description).option('--folder <path>', 'where it lives; ~/.ottla/dev by default')

  add('up', 'Start a cluster in the background, with the data that it had, and print how to connect.')
    .option('-n, --brokers <count>', 'how many brokers; 3, or as many as there were', brokerCount)
    .option('--port <port>', 'of the first broker, the others follow; 9092, or as it was', wholeNumber('--port', 1))
    .option(
      '--with <program>',
      'also run console, rest, schema-registry or connect, with =host:port if wanted; as before by default, or none',
      several,
    )
    .addOption(outputOption())
    .action(async (options: UpOptions) => (await import('../dev/run-dev.ts')).up(options))

  confirmOptions(add('down', 'Stop the cluster. Its data stays.'))
    .option('--delete', 'delete its data as well')
    .addOption(outputOption())
    .action((options: DownOptions & ConfirmOptions) => {
      const describe = () => (options.delete ? 'stop the cluster and delete all its data' : 'stop the cluster')
      const down = async () => (await import('../dev/run-dev.ts')).down(options)
      return askingFirst(describe, down)(undefined, { ...options, yes: options.yes || !options.delete })
    })

  add('status', 'Show each broker; ends with 1 where one does not run.')
    .addOption(outputOption())
    .action(async (options: DevOptions & { output: OutputFormat }) =>
      (await import('../dev/run-dev.ts')).status(options),
    )

  add('run', 'Run the cluster that is there in this terminal, until Ctrl-C; `up` does it in the background.').action(
    async (options: DevOptions) => (await import('../dev/keep-cluster.ts')).keepCluster(options),
  )
  return dev
}

function brokerCount(text: string): number {
  const count = wholeNumber('--brokers', 1)(text)
  if (count > BROKERS_MAX) throw new UsageError(`--brokers: ${count} are more than the ${BROKERS_MAX} that fit`)
  return count
}
