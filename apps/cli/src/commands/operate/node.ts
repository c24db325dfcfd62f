import { Command } from 'commander'
import { collectValues, integerAtLeast } from '../../flags/value-parsers.ts'
import type { NodeOptions } from '../../node/run-node.ts'

/** `ottla node start`. The implementation is imported lazily. */
export function nodeCommand(): Command {
  const node = new Command('node').description('Run several brokers on one multi-core machine.')
  node
    .command('start')
    .description('Start one broker process per core, all in one cluster, and run until stopped.')
    .argument(
      '[server.properties]',
      'settings of the first broker, shared by the others; same format as for `ottla broker start`',
    )
    .option('--override <name=value>', 'a setting that takes precedence over the file; can be repeated', collectValues)
    .option('--brokers <count>', 'the number of brokers; defaults to one per core', integerAtLeast('--brokers', 1))
    .addHelpText(
      'after',
      `
The first broker uses the file as it is. Each further broker adds 1000 to the id and 100 to the ports, and uses sibling
log directories (data, data-1001). The brokers share the memory, one log output and one metrics address (metrics.listen).
SIGTERM or Ctrl-C stops all brokers. SIGUSR2 starts a rolling restart that waits for each broker to be in sync again.`,
    )
    .action(async (file: string | undefined, options: NodeOptions) =>
      (await import('../../node/run-node.ts')).runNode(file, options),
    )
  return node
}
