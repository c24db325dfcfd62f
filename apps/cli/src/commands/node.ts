import { Command } from 'commander'
import { several, wholeNumber } from '../flags/value-parsers.ts'
import type { NodeOptions } from '../node/run-node.ts'

/** `ottla node start`. What runs it is loaded only then. */
export function nodeCommand(): Command {
  const node = new Command('node').description('Run several brokers on a machine of many cores.')
  node
    .command('start')
    .description('Start a broker for each core, as processes of one cluster, and run them until they are told to stop.')
    .argument(
      '[server.properties]',
      'settings of the first broker, which the others share; as for `ottla broker start`',
    )
    .option('--override <name=value>', 'a setting that goes before the file; may be given several times', several)
    .option('--brokers <count>', 'how many; one for each core by default', wholeNumber('--brokers', 1))
    .addHelpText(
      'after',
      `
The first broker is what the file says. The next have ids 1000 and ports 100 higher each, and folders beside those of the first
(data, data-1001). Memory is shared out. There is one log, and one address for the metrics of all (metrics.listen).

SIGTERM and Ctrl-C stop all of them. SIGUSR2 restarts one after the other, each once the last is in sync again.`,
    )
    .action(async (file: string | undefined, options: NodeOptions) =>
      (await import('../node/run-node.ts')).runNode(file, options),
    )
  return node
}
